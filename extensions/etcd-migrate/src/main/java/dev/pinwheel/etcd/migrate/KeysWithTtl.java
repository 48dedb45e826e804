package dev.pinwheel.etcd.migrate;

/** How a copy treats keys that have a TTL, or are in a directory that has one. */
public enum KeysWithTtl {
    /** Skips the key, on the assumption that its owner will write it to v3. */
    LEAVE_OUT,

    /**
     * Copies the key with a lease, which the copy keeps alive. After the copy has stopped, the key expires after
     * roughly the TTL that it had left when it was last copied. Leases have a TTL of at least 10 s.
     *
     * <p>The keys share a few leases, so give the v3 user the {@code root} role. For any other user, etcd checks the
     * permissions for all of a lease's keys on every put, which can stall the cluster. The copy then logs a warning if
     * it finds over 1,000 keys with a TTL.
     */
    LEASE
}
