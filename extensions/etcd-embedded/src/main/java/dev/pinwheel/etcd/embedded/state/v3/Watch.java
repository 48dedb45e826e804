package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;

/** A watch, and how far its client has the events. */
final class Watch {
    private final WatchQueue queue;
    private final long id;
    private final WatchRequest request;
    private final Interval interval;
    private long next;
    private boolean isQuiet = true;
    private boolean hasEnded;

    /** Creates a watch whose first event may have the revision {@code next}. */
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

    /** Returns the first revision that the queue does not have yet. */
    long next() {
        return next;
    }

    void continueFrom(long revision) {
        next = Math.max(next, revision);
    }

    /** Ends the events because of a compaction. Like in etcd, the client still has to cancel the watch. */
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

    /** Records that the client gets a message. */
    void interruptQuiet() {
        isQuiet = false;
    }

    /** Starts the next period of time, and returns whether the client got no message in the last one. */
    boolean startPeriod() {
        boolean wasQuiet = isQuiet;
        isQuiet = true;
        return wasQuiet;
    }
}
