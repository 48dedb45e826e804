package dev.pinwheel.etcd.tests.simulation;

/** What the judge accepts although it looks like a broken promise, because no client can avoid it. */
enum Allowance {
    // Calls that fail.
    LEFT("a call fails that was cancelled, or whose client was closed"),
    UNKNOWN_TROUBLE("a call or a hold fails after a restore, or on a real cluster"),
    ERASED_CAUSE("a later restore has erased the history that would explain a failure"),
    STALLED("a call fails while its client is paused or cut off"),
    OUTAGE("a call fails while there is no leader for longer than an election"),
    OVERLOAD("a call waits for a permit behind slow requests"),
    SLOW_DISK("a call of several writes fails on a slow disk"),
    MANY_ROUND_TRIPS("a call of several requests fails while each takes about half a second"),
    NO_SPACE("a write fails while the database is full"),
    NO_RIGHTS("a call or a hold fails while its user lacks the right"),
    REFUSED_TOKENS("a call is refused after two logins, because each new token has expired at once"),
    IN_DOUBT("a write is not repeated after a failed attempt"),
    BEHIND_SAME_KEY("a joined put waits for an unanswered put of the same key"),
    BEHIND_HALVES("on a slow day, a joined put waits for one of the same key whose transaction is halved"),
    BEHIND_UNSETTLED("an exactly-once write waits for an earlier one that a silent stream keeps unsettled"),
    HALVED_TRANSACTION("a joined put runs out of time behind a refused one, while connections keep closing"),
    ALL_ENDPOINTS("a call has met as many disturbances as it has endpoints"),
    ONLY_ENDPOINT("a write waits for its only endpoint until the deadline"),
    NO_TIME_LEFT("several disturbances have used up the time of a call"),
    SLOW_WORK("the application's own calls have used up the time of a transact"),
    NEVER_SERVED("a wait fails before the cluster has ever answered its client"),
    LATE_WATCH("a mirror misses a deadline while its watch recovers"),
    RESTARTED_LOAD("a mirror misses a deadline, because a compaction has made it begin its load again"),
    WRONG_CLUSTER("a refusal comes from another cluster"),
    MOVED_MEMBERS("a sync fails because the members advertise addresses that they have left"),
    ENDED_LEASE("a call is refused for a lease that has ended"),
    COMPACTED_READ("a compaction overtakes a read"),
    LOST_LOCK("a call reports a lock that its usage has lost"),
    LOST_PLACE("tryAcquire fails after its place in the queue was taken away"),
    FOREIGN_KEY("a key that an operator has overwritten blocks a queue"),
    OUTRUN("others keep changing what a transact has read"),

    // Writes.
    UNSETTLED_BY_COMPACTION("a write stays unsettled after a guard was deleted and the history compacted"),
    LOST_RESULT("the result of an exactly-once write cannot be rebuilt after a lost response"),
    UNSETTLED_BY_END("a write stays unsettled after a restore, or because its client was closed"),
    SECOND_CREATION("an unanswered copy of a plain write has created a missing key"),
    LOST_FENCE("a closed key comes back after its marker was deleted"),
    LATE_CREATION("a late write has created a key again"),

    // Holds.
    TAKEN_AWAY("others have taken the key or the lease of a hold"),
    NO_RENEWAL("disturbances have kept a lease from being renewed"),
    RESTORED_KEY("a restore has brought back a released key"),
    GRANTED_AGAIN("a late grant has brought back a lease that the client has given up"),
    LEFT_TO_EXPIRE("the key of a failed register is left to expire"),
    DEAD_WAITER("the key of a waiter that is gone delays the next one, although enough permits are free"),
    CLOSED_IN_TROUBLE("a client that was closed in trouble has left something behind"),

    // Watches.
    COMPACTED_CHANGE("a watch has a gap, because a change was compacted before it arrived"),
    COMPACTED_POSITION("a watch has a gap, because it had to start or resume at a compacted revision"),
    OVERTAKEN_WATCH("a watch has a gap, because its member has let it fall behind a compaction"),
    SLOW_LISTENER("a listener of a mirror hears several revisions at once, because 4 MiB have waited for it"),
    STUCK_MIRROR("a mirror loads its range again after 30 s behind the store"),
    COMPACTED_PREVIOUS("an event lacks its previous entry after a compaction");

    final String text;

    Allowance(String text) {
        this.text = text;
    }
}
