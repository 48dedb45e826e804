package dev.pinwheel.etcd.migrate;

/** What a copy does with a key that has a time to live, or is below a directory with one. */
public enum KeysWithTtl {
    /** Does not copy the key, because its owner writes it again. The default. */
    LEAVE_OUT,

    /**
     * Copies the key with a lease, which the copy keeps alive. After the copy has stopped, the key lives about as long
     * as it had left when it was last copied.
     *
     * <p>The keys share a few leases, so give the v3 user the role "root". For any other user, etcd checks each key of
     * the lease at each put, which can stall the cluster. The copy then logs a warning if it finds over 1,000 such
     * keys.
     */
    LEASE
}
