package dev.pinwheel.etcd.tests.simulation.check;

/** What the judge accepts although it looks like a broken promise, because no client can avoid it. */
public enum Allowance {
    // Calls that fail.
    LEFT("a call fails that was cancelled, or whose client was closed"),
    SUCCESS_NOT_REQUIRED("a call fails where the judge does not demand success"),
    UNKNOWN_DISTURBANCE("a hold is lost after a restore, or on a real cluster"),
    NO_RIGHTS("a call or a hold fails while its user lacks the right"),
    IN_DOUBT("a write is not repeated after a failed attempt"),
    WRONG_CLUSTER("a refusal comes from another cluster"),
    ENDED_LEASE("a call is refused for a lease that has ended"),
    COMPACTED_READ("a compaction overtakes a read"),
    LOST_LOCK("a call reports a lock that its usage has lost"),
    LOST_PLACE("tryAcquire fails after its place in the queue was taken away"),
    FOREIGN_KEY("a key that an operator has overwritten blocks a queue"),
    LOST_LOGIN("the recovery waits for a lost login that its client could not tell from a slow one"),
    OUTRUN("others keep changing what a transact has read"),

    // Writes.
    UNSETTLED_BY_COMPACTION("a write stays unsettled after a guard was deleted and the history compacted"),
    LOST_RESULT("the result of an exactly-once write cannot be rebuilt after a lost response"),
    UNSETTLED_BY_END("a write stays unsettled after a restore, or because its client was closed"),
    LOST_FENCE("a closed key comes back after its marker was deleted"),
    LATE_CREATION("a late write has created a key again"),

    // Holds.
    TAKEN_AWAY("others have taken the key or the lease of a hold"),
    NO_RENEWAL("disturbances have kept a lease from being renewed"),
    RESTORED_KEY("a restore has brought back a released key"),
    LEFT_TO_EXPIRE("the key of a failed register is left to expire"),
    DEAD_WAITER("the key of a waiter that is gone delays the next one, although enough permits are free"),
    CLOSED_BEFORE_RECOVERY("a client that was closed in trouble has left something behind"),

    // Watches.
    COMPACTED_CHANGE("a watch has a gap after a compaction beyond its position"),
    UNNOTICED_RESTORE("a watch has a gap, because it began after a restore that its client had yet to notice"),
    SLOW_LISTENER("a listener of a mirror hears several revisions at once, because 4 MiB have waited for it"),
    STUCK_MIRROR("a mirror loads its range again after 30 s behind the store"),
    COMPACTED_PREVIOUS("an event lacks its previous entry after a compaction");

    public final String text;

    Allowance(String text) {
        this.text = text;
    }
}
