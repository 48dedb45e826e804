package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.internal.v3.wire.WatchRequests;
import dev.pinwheel.etcd.v3.watch.WatchOptions;

/** What a watch requests of a member, on one stream. Not final, so that a test can count steps. Thread-safe. */
class ServerWatch {
    /** A member sends the changes of at most so many revisions at a time. */
    private static final int REVISIONS_OF_A_RESPONSE = 1000;

    private final Watch watch;
    private final WatchOptions options;
    private final long next;
    private final boolean allowsFragments;
    private final boolean skipsPast;
private volatile boolean isEarly;
    private volatile long id;
    private volatile boolean isCancelled;

    /**
     * Nothing has been sent yet.
     *
     * @param options say which changes the member should send
     * @param id the one that the request asks for
     * @param next the first revision whose changes the watch needs
     * @param allowsFragments whether the member has to cut long responses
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
        return WatchRequests.create(id, range.namespace(), range.keys(), options, skipsPast ? 0 : start(), allowsFragments);
    }

    

    /** Returns whether changes may have been skipped, if the member has created the watch at this revision. */
    boolean mayHaveSkipped(long revision) {
        return skipsPast && revision != next - 1;
    }

    /** Returns whether the member starts the watch at {@link #start()}. */
    boolean hasKnownStart() {
        return !skipsPast;
    }

    /** Returns the changes that the request has asked for. */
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

    /** Returns whether the member leaves out a kind of changes. */
    boolean isFiltered() {
        return !options.hasPuts() || !options.hasDeletes();
    }

    boolean allowsFragments() {
        return allowsFragments;
    }

    /** Returns the first revision that the request has asked for. */
    long start() {
        return start(next, isEarly);
    }

    /** Returns whether the member may have had more changes up to its revision than fitted into a response. */
    boolean mayHaveMore(long lastChange, long revision) {
        return lastChange >= next && lastChange < revision && revision - start() >= REVISIONS_OF_A_RESPONSE;
    }

    /** The responses for the watch have this id from now on: one that a proxy has chosen, or that of a group. */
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
