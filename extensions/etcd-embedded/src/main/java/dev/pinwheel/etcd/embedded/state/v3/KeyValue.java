package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;

/**
 * One revision of a key.
 *
 * @param version how many writes the key has had since its creation; 0 if this revision deletes the key
 * @param lease 0 for none
 */
public record KeyValue(Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {

    static KeyValue deletion(Bytes key, long revision) {
        return new KeyValue(key, Bytes.EMPTY, 0, revision, 0, 0);
    }

    public boolean isDeletion() {
        return version == 0;
    }

    boolean isCreation() {
        return !isDeletion() && createRevision == modRevision;
    }

    /** Returns the approximate size in a message, in bytes. */
    long size() {
        int numbersAndTags = 40;
        return (long) key.length() + value.length() + numbersAndTags;
    }

    KeyValue withoutValue(boolean hasLease) {
        return new KeyValue(key, Bytes.EMPTY, createRevision, modRevision, version, hasLease ? lease : 0);
    }
}
