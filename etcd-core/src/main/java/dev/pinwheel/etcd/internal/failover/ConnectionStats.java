package dev.pinwheel.etcd.internal.failover;

import java.util.concurrent.atomic.AtomicLong;

/**
 * What calls and streams have seen of one connection. {@link FailoverPolicy} judges it. Times are readings of one
 * monotonic clock, in nanoseconds. Thread-safe; a race can lose a measurement.
 */
public final class ConnectionStats {
    private final ResponseStats life;
    private final ResponseStats service;
    private final AtomicLong uploading = new AtomicLong();
    private volatile boolean hasRefused;
    private volatile long refusingSince;
    private volatile long readAt;

    /** Creates the evidence for the first connection to a target. */
    public ConnectionStats(long now) {
        this(new ResponseStats(now, 0), new ResponseStats(now, 0), now);
    }

    private ConnectionStats(ResponseStats life, ResponseStats service, long now) {
        this.life = life;
        this.service = service;
        this.readAt = now;
    }

    /** Returns the evidence for the connection that replaces this one. */
    public ConnectionStats next(long now) {
        return new ConnectionStats(life.next(now), service.next(now), now);
    }

    /** Returns the answers that show what this probe would: all of them, or those that need a leader. */
    public ResponseStats of(Probe probe) {
        return probe == Probe.LIVENESS ? life : service;
    }

    /** A call has its response, which shows as much as this probe would. */
    public void callAnswered(Probe shown, long sentAt, long now) {
        life.callAnswered(sentAt, now);
        if (shown == Probe.QUORUM) {
            service.callAnswered(sentAt, now);
        }
    }

    /** The member has not processed a request. Returns for how long it has served nothing since its first refusal. */
    public long refused(long now) {
        if (!hasRefused || service.lastAt() - refusingSince > 0) {
            refusingSince = now;
            hasRefused = true;
        }
        return now - refusingSince;
    }

    /** The member has answered a read from its own copy. Returns true once in each interval. */
    public boolean readLocally(long now, long interval) {
        boolean isFirst = now - readAt >= interval;
        if (isFirst) {
            readAt = now;
        }
        return isFirst;
    }

    /** A large request has begun, or has ended if the number is negative. */
    public void uploads(long bytes) {
        uploading.addAndGet(bytes);
    }

    /** Returns how long the large requests that are on their way may take. */
    public long uploadTime() {
        return FailoverPolicy.uploadTime(uploading.get());
    }
}
