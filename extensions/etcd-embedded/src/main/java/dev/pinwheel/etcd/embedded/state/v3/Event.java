package dev.pinwheel.etcd.embedded.state.v3;

import java.util.Optional;

/**
 * A change of a key.
 *
 * @param keyValue the new revision; for a deletion, only its key and {@code modRevision} matter
 * @param previous the revision before; empty if there was none, the client does not want it, or it was compacted
 */
public record Event(KeyValue keyValue, Optional<KeyValue> previous) {

    public boolean isDeletion() {
        return keyValue.isDeletion();
    }

    /** Returns the approximate size of this event in a message, in bytes. */
    long size() {
        return keyValue.size() + previous.map(KeyValue::size).orElse(0L);
    }
}
