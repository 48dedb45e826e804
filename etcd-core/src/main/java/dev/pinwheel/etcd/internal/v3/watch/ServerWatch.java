package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.internal.v3.wire.WatchRequests;
import dev.pinwheel.etcd.v3.watch.WatchOptions;

/**
 * The server-side watch that feeds a {@link Watch} on one stream. Not final, so that a test can count its calls.
 * Thread-safe.
 */
class ServerWatch {
    private final Watch watch;
    private final WatchOptions options;
    private final long next;
    private final boolean allowsFragments;
    private final boolean skipsPast;
    private volatile boolean isEarly;
    private volatile long id;
    private volatile boolean isCancelled;

    /**
     * Creates a watch that has not been requested yet.
     *
     * @param options determine which changes the member should send
     * @param id the watch ID to request
     * @param next the first revision whose changes the watch needs
     * @param allowsFragments whether the member should split large responses into fragments
     */
    ServerWatch(Watch watch, WatchOptions options, long id, long next, RequestMode mode, boolean allowsFragments) {
        this.watch = watch;
        this.options = options;
        this.id = id;
        this.next = next;
        this.isEarly = mode.startsEarly();
        this.skipsPast = mode.skipsPast();
        this.allowsFragments = allowsFragments;
    }

    /** Returns the start revision to request from the member. It is never 0, which etcd takes as "from now". */
    static long start(long next, boolean isEarly) {
        return isEarly ? Math.max(1, next - 1) : next;
    }

    /** Returns the client-side watch that receives the changes. */
    Watch watch() {
        return watch;
    }

    /**
     * Returns the request that creates the watch. If the member's etcd release can lose deletions in a compaction, the
     * watch starts one revision early. A compaction that may have dropped a needed deletion is then reported as a gap.
     */
    byte[] request(MemberVersion version) {
        isEarly |= version.losesDeletions();
        WatchedRange range = watch.range();
        return WatchRequests.create(
                id, range.namespace(), range.keys(), options, skipsPast ? 0 : start(), allowsFragments);
    }

    /**
     * Returns whether the watch may have skipped changes by starting "from now". {@code revision} is the member's
     * revision when it created the watch.
     */
    boolean mayHaveSkipped(long revision) {
        return skipsPast && revision != next - 1;
    }

    /** Returns whether the member starts the watch at {@link #start()}, rather than "from now". */
    boolean hasKnownStart() {
        return !skipsPast;
    }

    /** Returns the watch's range, options and start revision, which determine the changes that the member sends. */
    WatchGroups.Remainder remainder() {
        WatchedRange range = watch.range();
        return new WatchGroups.Remainder(
                range.namespace(),
                range.keys(),
                options.hasPuts(),
                options.hasDeletes(),
                options.hasPrevious(),
                start());
    }

    boolean allowsFragments() {
        return allowsFragments;
    }

    /** Returns the revision at which the member starts the watch, provided that {@link #hasKnownStart()} is true. */
    long start() {
        return start(next, isEarly);
    }

    /**
     * Sets the watch ID under which responses arrive. The ID changes if a proxy chooses its own, or if this watch is
     * merged with an identical one.
     */
    void changeId(long withId) {
        id = withId;
    }

    long id() {
        return id;
    }

    void markCancelled() {
        isCancelled = true;
    }

    boolean isCancelled() {
        return isCancelled;
    }
}
