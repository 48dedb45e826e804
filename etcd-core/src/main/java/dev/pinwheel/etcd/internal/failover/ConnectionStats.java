package dev.pinwheel.etcd.internal.failover;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The measurements of one connection, which calls, streams and probes supply. {@link FailoverPolicy} decides from them
 * whether the connection works. Times are readings of one monotonic clock, in nanoseconds. Thread-safe, but concurrent
 * updates can lose a measurement.
 */
public final class ConnectionStats {
    private final ResponseStats liveness;
    private final ResponseStats quorum;
    private final AtomicLong uploading = new AtomicLong();
    private volatile boolean hasRefused;
    private volatile long refusingSince;
    private volatile long readAt;

    /** Creates the stats for the first connection to a target. */
    public ConnectionStats(long now) {
        this(new ResponseStats(now, 0), new ResponseStats(now, 0), now);
    }

    private ConnectionStats(ResponseStats liveness, ResponseStats quorum, long now) {
        this.liveness = liveness;
        this.quorum = quorum;
        this.readAt = now;
    }

    /** Returns the stats for the connection that replaces this one. */
    public ConnectionStats next(long now) {
        return new ConnectionStats(liveness.next(now), quorum.next(now), now);
    }

    /**
     * Returns the stats of all responses for {@code LIVENESS}, because any response proves that the member runs. For
     * {@code QUORUM}, returns the stats of only those responses that needed a leader.
     */
    public ResponseStats of(Probe probe) {
        return probe == Probe.LIVENESS ? liveness : quorum;
    }

    /**
     * Records the response to a call.
     *
     * @param shown {@code QUORUM} if the response needed a leader, and otherwise {@code LIVENESS}
     */
    public void callAnswered(Probe shown, long sentAt, long now) {
        liveness.callAnswered(sentAt, now);
        if (shown == Probe.QUORUM) {
            quorum.callAnswered(sentAt, now);
        }
    }

    /**
     * Records that the member has refused to process a request, as it does without a leader. Returns for how long the
     * member has been refusing. That time starts again after each response that needed a leader.
     */
    public long refused(long now) {
        if (!hasRefused || quorum.lastAt() - refusingSince > 0) {
            refusingSince = now;
            hasRefused = true;
        }
        return now - refusingSince;
    }

    /**
     * Records a read that the member has answered from its own copy of the data. Returns true at most once in each
     * interval, when the caller should check that the member still reaches a quorum.
     */
    public boolean readLocally(long now, long interval) {
        boolean isFirst = now - readAt >= interval;
        if (isFirst) {
            readAt = now;
        }
        return isFirst;
    }

    /** Adds the size of a large request when the request begins. A negative size removes the request when it ends. */
    public void uploads(long bytes) {
        uploading.addAndGet(bytes);
    }

    /** Returns how long the large requests in flight may delay a probe. */
    public long uploadTime() {
        return FailoverPolicy.uploadTime(uploading.get());
    }
}
