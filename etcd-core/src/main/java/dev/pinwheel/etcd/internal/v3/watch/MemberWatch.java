package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.internal.v3.wire.WatchRequests;

/** What a member keeps for a watch, on one stream. Thread-safe. */
final class MemberWatch {
    private final Watch watch;
    private final long next;
    private final boolean isCut;
    private volatile boolean isEarly;
    private volatile long id;
    private volatile boolean isCancelled;

    /**
     * Nothing has been sent yet.
     *
     * @param id the one that the request asks for
     * @param next the first revision whose changes the watch needs
     * @param isEarly whether to start one revision before that on any member
     * @param isCut whether the member has to cut long responses
     */
    MemberWatch(Watch watch, long id, long next, boolean isEarly, boolean isCut) {
        this.watch = watch;
        this.id = id;
        this.next = next;
        this.isEarly = isEarly;
        this.isCut = isCut;
    }

    /** Returns where a watch starts at the member. Never 0, which means "now". */
    static long start(long next, boolean isEarly) {
        return isEarly ? Math.max(1, next - 1) : next;
    }

    /** The watch that gets the changes. */
    Watch watch() {
        return watch;
    }

    /**
     * Returns the request that creates the watch. On a member that loses deletions, the watch starts one revision
     * early: a compaction at the first revision that it needs is then a gap.
     */
    byte[] request(MemberVersion version) {
        isEarly |= version.losesDeletions();
        WatchedRange range = watch.range();
        return WatchRequests.create(id, range.namespace(), range.keys(), watch.options(), start(), isCut);
    }

    /** Returns the first revision that the request has asked for. */
    long start() {
        return start(next, isEarly);
    }

    /** Returns whether a compaction at this revision has taken only the revision that the watch starts early with. */
    boolean survives(long compaction, MemberVersion version) {
        return start() < compaction && compaction <= next && !version.losesDeletions();
    }

    /** The member has created the watch. Proxies choose another id. */
    void created(long withId) {
        id = withId;
    }

    long id() {
        return id;
    }

    void cancelled() {
        isCancelled = true;
    }

    boolean isCancelled() {
        return isCancelled;
    }
}
