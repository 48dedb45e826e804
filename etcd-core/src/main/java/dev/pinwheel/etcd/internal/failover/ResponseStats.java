package dev.pinwheel.etcd.internal.failover;

import java.time.Duration;

/**
 * When one connection has last given one kind of answer, and how quickly. Times are readings of one monotonic clock, in
 * nanoseconds. Thread-safe; a race can lose a measurement.
 *
 * <p>Every call reports here. So a field changes only if the difference matters, because a read costs less than a write
 * when many threads do it.
 */
public final class ResponseStats {
    /** Far below the shortest step, so that no decision depends on it. */
    private static final long RESOLUTION = Duration.ofMillis(1).toNanos();

    private final int predecessors;
    private volatile boolean isAny;
    private volatile long lastAt;
    private volatile long took;
    private volatile long overtakenUntil;

    /** Creates the answers of a new connection, after so many in a row that have never answered. */
    ResponseStats(long now, int predecessors) {
        this.predecessors = predecessors;
        this.lastAt = now;
        this.overtakenUntil = now - RESOLUTION;
    }

    /** Returns the answers of the connection that replaces this one. */
    ResponseStats next(long now) {
        ResponseStats next = new ResponseStats(now, isAny ? 0 : predecessors + 1);
        next.took = took;
        return next;
    }

    /** A part of a response has arrived. */
    public void arrived(long now) {
        if (!isAny || now - lastAt > RESOLUTION) {
            lastAt = now;
            isAny = true;
        }
    }

    /** A call has its response. A slow one says nothing about the connection, because it may have had much to do. */
    void callAnswered(long sentAt, long now) {
        if (now - sentAt < took - RESOLUTION) {
            took = now - sentAt;
        }
        if (overtakes(sentAt, now) - overtakenUntil > FailoverPolicy.MIN_STEP) {
            overtakenUntil = overtakes(sentAt, now);
        }
    }

    void probePassed(long sentAt, long now) {
        took = now - sentAt;
        overtakenUntil = overtakes(sentAt, now);
    }

    /** Returns the start of the latest request that a response has overtaken by far. */
    private static long overtakes(long sentAt, long now) {
        return sentAt - FailoverPolicy.BY_FAR * (now - sentAt);
    }

    /** Returns when the last answer arrived, or else when the connection began. */
    public long lastAt() {
        return lastAt;
    }

    /** Returns how long the last probe took, or a quicker call after it. */
    public long took() {
        return took;
    }

    /** Returns how long a probe took on the connections before this one; 0 once this one has answered. */
    long inheritedTime() {
        return isAny ? 0 : took;
    }

    /** Returns whether a later request has overtaken one from that time by far. */
    public boolean hasOvertaken(long sentAt) {
        return overtakenUntil - sentAt >= 0;
    }

    /** Returns whether there was an answer just now, and the connection needs far less than this time for one. */
    public boolean isQuickerByFar(long time, long now) {
        return isAny && now - lastAt < FailoverPolicy.PROBE_MEMORY && FailoverPolicy.BY_FAR * took < time;
    }

    /** Returns how many connections in a row before this one have never answered; 0 if this one has. */
    int silentPredecessors() {
        return isAny ? 0 : predecessors;
    }
}
