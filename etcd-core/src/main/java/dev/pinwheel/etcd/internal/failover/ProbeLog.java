package dev.pinwheel.etcd.internal.failover;

import java.time.Duration;

/**
 * Records the recent probes of one kind on one connection. {@link FailoverPolicy} reads the log to decide whether the
 * connection needs a probe, or is late. Times are readings of one monotonic clock, in nanoseconds. Not thread-safe.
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
    private long drainedAt;
    private boolean wasQueued;

    /** Creates a log without probes. */
    public ProbeLog(Probe probe, ConnectionStats stats, long now) {
        long longAgo = now - Duration.ofDays(1).toNanos();
        this.probe = probe;
        this.stats = stats;
        this.sentAt = longAgo;
        this.endedAt = longAgo;
        this.passedAt = longAgo;
        this.drainedAt = longAgo;
    }

    /** Records that the data received so far no longer extends the wait for a probe. New data still does. */
    public void drained(long now) {
        drainedAt = now;
    }

    /**
     * Starts the wait for a response, unless an earlier probe is still unanswered. A quorum probe starts the wait in
     * the liveness log too, because a running member has to respond to any probe.
     *
     * <p>Does nothing while data such as watch events is arriving. A slow link delivers that data with pauses, which
     * must not make the member look dead just because a quorum probe is due.
     */
    public void expectAnswer(long now) {
        if (now - stats.of(Probe.QUORUM).unprovenAt() >= FailoverPolicy.MAX_QUIET_TIME) {
            startWait(now);
        }
    }

    private void startWait(long now) {
        if (!isUnanswered()) {
            isAsked = true;
            askedAt = now;
            countsFrom = now + stats.uploadTime();
        }
    }

    /**
     * Records that a probe of this log's kind was sent.
     *
     * @param delaysNext whether the next probe has to wait for the end of this probe
     */
    public void sent(long now, boolean delaysNext) {
        startWait(now);
        sentAt = now;
        isOpen = delaysNext;
    }

    /** Records the result of a probe. A late result counts too, even if a newer probe has been sent since. */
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
            wasQueued = drainedAt - askedAt < 0 && responseStats().unprovenAt() - whenSent > 0;
            responseStats().probePassed(whenSent, now);
        }
    }

    /**
     * Restarts the wait for a probe's response after the process was paused, for example by garbage collection. The
     * response may already be in the socket, so the pause must not make the probe count as late.
     */
    public void processWasPaused(long now) {
        countsFrom += Math.max(0, now - countsFrom);
    }

    /**
     * Returns whether the last probe ended at least {@code time} ago and none is in flight. A probe that was
     * {@link #sent} with {@code delaysNext} set to false is not considered in flight.
     */
    public boolean isIdleFor(long time, Moment now) {
        return !isOpen && now.hasPassed(time, endedAt);
    }

    public Probe probe() {
        return probe;
    }

    /** Returns when the oldest unanswered probe was sent. */
    public long askedAt() {
        return askedAt;
    }

    /**
     * Whether a probe is still unanswered. Any response to a call or stream since {@link #askedAt} also satisfies the
     * probe, although for a quorum probe it must be a response that proves a quorum.
     */
    public boolean isUnanswered() {
        return isAsked && answeredAt() - askedAt <= 0;
    }

    /**
     * Returns the time from which a probe's delay is measured. This is {@link #askedAt}, or a later time if the probe
     * waits behind an upload or incoming data, or if the process was paused.
     */
    long countsFrom() {
        long congestedUntil = responseStats().congestedUntil();
        boolean hasNewData = responseStats().unprovenAt() - drainedAt >= 0;
        return hasNewData && congestedUntil - countsFrom > 0 ? congestedUntil : countsFrom;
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

    /** Returns when the last successful probe ended. */
    long passedAt() {
        return passedAt;
    }

    /** Returns whether the last successful probe was sent on a busy connection, and other data arrived ahead of it. */
    boolean wasQueued() {
        return wasQueued;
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
