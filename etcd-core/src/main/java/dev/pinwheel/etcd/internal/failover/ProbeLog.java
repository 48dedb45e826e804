package dev.pinwheel.etcd.internal.failover;

import java.time.Duration;

/**
 * The recent probes of one kind over one connection. {@link FailoverPolicy} judges them. Times are readings of one
 * monotonic clock, in nanoseconds. Not thread-safe.
 */
public final class ProbeLog {
    private final Probe probe;
    private final ConnectionStats stats;
    private boolean isAsked;
    private long askedAt;
    private long countsFrom;
    private boolean isOpen;
    private long sentAt;
    private long endedAt;
    private long passedAt;

    /** Creates a log without probes. */
    public ProbeLog(Probe probe, ConnectionStats stats, long now) {
        long longAgo = now - Duration.ofDays(1).toNanos();
        this.probe = probe;
        this.stats = stats;
        this.sentAt = longAgo;
        this.endedAt = longAgo;
        this.passedAt = longAgo;
    }

    /** An answer is due, because a probe was sent. Each probe has to show life. */
    public void expectAnswer(long now) {
        if (!isUnanswered()) {
            isAsked = true;
            askedAt = now;
            countsFrom = now + stats.uploadTime();
        }
    }

    /**
     * A probe of this kind was sent.
     *
     * @param delaysNext whether the next probe has to wait for the end of this one
     */
    public void sent(long now, boolean delaysNext) {
        expectAnswer(now);
        sentAt = now;
        isOpen = delaysNext;
    }

    /** A probe has ended, however late. */
    public void ended(Probe.Result result, long whenSent, long now) {
        if (whenSent == sentAt) {
            isOpen = false;
            endedAt = now;
        }
        if (result == Probe.Result.HEALTHY || result == Probe.Result.INCONCLUSIVE) {
            isAsked = false;
            responseStats().arrived(now);
        }
        if (result == Probe.Result.HEALTHY) {
            passedAt = now;
            responseStats().probePassed(whenSent, now);
        }
    }

    /** The process has stood still, so responses may wait in the socket. The steps count again from now. */
    public void processWasPaused(long now) {
        countsFrom += Math.max(0, now - countsFrom);
    }

    /** Returns whether no probe is open, and the last one has ended at least this time ago. */
    public boolean isIdleFor(long time, Moment now) {
        return !isOpen && now.hasPassed(time, endedAt);
    }

    public Probe probe() {
        return probe;
    }

    /** Returns when the first probe was sent that has had no answer. */
    public long askedAt() {
        return askedAt;
    }

    /** Whether no call, stream or probe has had an answer of this kind since {@link #askedAt}. */
    boolean isUnanswered() {
        return isAsked && answeredAt() - askedAt <= 0;
    }

    /** Returns {@link #askedAt}, or a later time after an upload or a pause of the process. */
    long countsFrom() {
        return countsFrom;
    }

    boolean isOpen() {
        return isOpen;
    }

    long sentAt() {
        return sentAt;
    }

    long endedAt() {
        return endedAt;
    }

    /** Returns when a probe has last shown that the member is well. */
    long passedAt() {
        return passedAt;
    }

    long answeredAt() {
        return responseStats().lastAt();
    }

    long took() {
        return responseStats().took();
    }

    ResponseStats responseStats() {
        return stats.of(probe);
    }
}
