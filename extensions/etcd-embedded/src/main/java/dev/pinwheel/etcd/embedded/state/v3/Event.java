package dev.pinwheel.etcd.embedded.state.v3;

import java.util.Optional;

/**
 * A change to a key.
 *
 * @param keyValue the key's new state; for a deletion, only the key and {@code modRevision} are meaningful
 * @param previous the key's previous state; empty if it did not exist, was not requested, or was compacted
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
