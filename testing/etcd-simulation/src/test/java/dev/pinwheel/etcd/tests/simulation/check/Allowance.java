package dev.pinwheel.etcd.tests.simulation.check;

/** Apparent violations that the checker accepts because no client could avoid them. */
public enum Allowance {
    // Calls that fail.
    LEFT("a call failed because it was cancelled or its client was closed"),
    SUCCESS_NOT_REQUIRED("a call failed in a situation where success is not required"),
    UNKNOWN_DISTURBANCE("a lock or lease was lost after a restore, or on a real cluster"),
    NO_RIGHTS("a call failed, or a lock or lease was lost, while the user lacked permission"),
    IN_DOUBT("a write was not retried because it may have been applied"),
    WRONG_CLUSTER("a different cluster rejected a call"),
    ENDED_LEASE("a call was rejected because its lease had expired or been revoked"),
    COMPACTED_READ("a read failed because its revision was compacted"),
    LOST_LOCK("a call threw LockLostException after its workload lost a lock"),
    LOST_PLACE("tryAcquire failed after its queue key or lease was removed"),
    FOREIGN_KEY("a key that an operator overwrote blocked a lock's queue"),
    LOST_LOGIN("recovery waited for a lost login that the client could not tell from a slow one"),
    OUTRUN("transact timed out because other writers kept changing the keys it read"),
    CONTESTED_KEY("register timed out because other writers kept changing its key"),

    // Writes.
    UNSETTLED_BY_COMPACTION("a write's outcome stayed unknown after its idempotency key was deleted and compacted"),
    LOST_RESULT("an exactly-once write's result could not be rebuilt after a lost response"),
    UNSETTLED_BY_END("a write's outcome stayed unknown after a restore, or because its client was closed"),
    LOST_FENCE("a closed key was recreated after the marker that blocks delayed writes was deleted"),
    LATE_CREATION("a delayed write recreated a key"),

    // Locks, leases and registrations.
    TAKEN_AWAY("another client deleted or overwrote a held key, or revoked its lease"),
    NO_RENEWAL("faults or delays prevented a lease renewal"),
    RESTORED_KEY("a restore brought back a released key"),
    LEFT_TO_EXPIRE("a failed register call left its key to expire"),
    DEAD_WAITER("a departed waiter's key delayed the next waiter, although enough permits were free"),
    CLOSED_BEFORE_RECOVERY("a client that was closed before it had recovered left keys or leases behind"),
    IN_USE_AT_CLOSE("a closing client left a lease to expire, because a lock on it was still in use"),

    // Watches.
    COMPACTED_CHANGE("a watch had a gap after a compaction past its position"),
    UNNOTICED_RESTORE("a watch had a gap because it started after a restore that its client had not yet detected"),
    SLOW_LISTENER("a mirror listener received merged revisions because it was 4 MiB behind"),
    STUCK_MIRROR("a mirror reloaded its range after lagging for 30 s"),
    COMPACTED_PREVIOUS("an event had no previous entry after a compaction");

    public final String text;

    Allowance(String text) {
        this.text = text;
    }
}
