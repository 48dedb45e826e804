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
 * @param leaseId the lease that the key is attached to, or 0 if none; see {@link #leaseId()} for keys-only reads
 */
public record KeyValue(
        Bytes keyBytes, Bytes valueBytes, long createRevision, long modRevision, long version, long leaseId) {

    /** With an empty value, this marks a lease that was not read. etcd generates only positive lease IDs. */
    private static final long UNKNOWN_LEASE = Long.MIN_VALUE;

    private static final Bytes NO_VALUE = Bytes.utf8("");

    public KeyValue {
        requireNonNull(keyBytes, "keyBytes");
        requireNonNull(valueBytes, "valueBytes");
    }

    /** Returns an entry for a test: created at revision 1, and never changed. */
    public static KeyValue of(String key, String value) {
        return new KeyValue(
                Bytes.utf8(requireNonNull(key, "key")), Bytes.utf8(requireNonNull(value, "value")), 1, 1, 1, 0);
    }

    /** Returns an entry without a value or a lease ID, as from a {@linkplain Get#keysOnly keys-only read}. */
    public static KeyValue keyOnly(Bytes key, long createRevision, long modRevision, long version) {
        return new KeyValue(requireNonNull(key, "key"), NO_VALUE, createRevision, modRevision, version, UNKNOWN_LEASE);
    }

    /**
     * Returns the lease that the key is attached to, or 0 if none.
     *
     * @throws IllegalStateException if the entry is from a {@linkplain Get#keysOnly keys-only read} that returned no
     *     lease ID. The key may still have a lease, because etcd 3.7 omits lease IDs from such reads
     */
    @Override
    public long leaseId() {
        if (isLeaseUnknown()) {
            throw new IllegalStateException("the lease of key " + keyBytes
                    + " is unknown, because a keys-only read may omit it. Read the key without keysOnly()");
        }
        return leaseId;
    }

    private boolean isLeaseUnknown() {
        return leaseId == UNKNOWN_LEASE && valueBytes.isEmpty();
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

    @Override
    public String toString() {
        return "KeyValue[keyBytes=" + keyBytes + ", valueBytes=" + valueBytes + ", createRevision=" + createRevision
                + ", modRevision=" + modRevision + ", version=" + version + ", leaseId="
                + (isLeaseUnknown() ? "unknown" : String.valueOf(leaseId)) + "]";
    }
}
