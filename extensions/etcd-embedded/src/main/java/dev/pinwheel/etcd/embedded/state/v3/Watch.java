package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;

/** A v3 watch and its delivery position. */
final class Watch {
    private final WatchQueue queue;
    private final long id;
    private final WatchRequest request;
    private final Interval interval;
    private long next;
    private boolean isQuiet = true;
    private boolean hasEnded;

    /** Creates a watch that starts at revision {@code next}. */
    Watch(WatchQueue queue, long id, WatchRequest request, Interval interval, long next) {
        this.queue = queue;
        this.id = id;
        this.request = request;
        this.interval = interval;
        this.next = next;
    }

    WatchQueue queue() {
        return queue;
    }

    long id() {
        return id;
    }

    WatchRequest request() {
        return request;
    }

    Interval interval() {
        return interval;
    }

    /** Returns the revision from which to resume if this watch has to catch up from the history. */
    long next() {
        return next;
    }

    void continueFrom(long revision) {
        next = Math.max(next, revision);
    }

    /** Marks the watch as ended by a compaction. As in etcd, it stays registered until the client cancels it. */
    void end() {
        hasEnded = true;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    boolean includes(Bytes key) {
        return interval.contains(key);
    }

    boolean wants(KeyValue change) {
        return change.modRevision() >= next && !(change.isDeletion() ? request.skipsDeletions() : request.skipsPuts());
    }

    /** Records that events were sent, which suppresses the next progress notification. */
    void interruptQuiet() {
        isQuiet = false;
    }

    /** Starts a new progress interval, and returns whether the watch had no events in the previous one. */
    boolean startPeriod() {
        boolean wasQuiet = isQuiet;
        isQuiet = true;
        return wasQuiet;
    }
}
