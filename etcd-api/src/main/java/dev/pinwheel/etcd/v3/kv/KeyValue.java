package dev.pinwheel.etcd.v3.kv;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Bytes;

/**
 * A key with its value, as it was at some revision.
 *
 * @param keyBytes the key
 * @param valueBytes the value; empty if only keys were read
 * @param createRevision the revision at which the key was created
 * @param modRevision the revision at which the key was last written
 * @param version the number of writes since the key was created, 1 for a new key
 * @param leaseId the lease that the key is attached to, or 0 if none. Since etcd 3.7, it can also be 0 in a keys-only
 *     read.
 */
public record KeyValue(
        Bytes keyBytes, Bytes valueBytes, long createRevision, long modRevision, long version, long leaseId) {

    public KeyValue {
        requireNonNull(keyBytes, "keyBytes");
        requireNonNull(valueBytes, "valueBytes");
    }

    /** Returns an entry for a test: created at revision 1, and never changed. */
    public static KeyValue of(String key, String value) {
        return new KeyValue(
                Bytes.utf8(requireNonNull(key, "key")), Bytes.utf8(requireNonNull(value, "value")), 1, 1, 1, 0);
    }

    /**
     * Returns the key as a string.
     *
     * @throws IllegalStateException if it is not valid UTF-8; in that case, use {@link #keyBytes()}
     */
    public String key() {
        return keyBytes.utf8();
    }

    /**
     * Returns the value as a string.
     *
     * @throws IllegalStateException if it is not valid UTF-8; in that case, use {@link #valueBytes()}
     */
    public String value() {
        return valueBytes.utf8();
    }
}
