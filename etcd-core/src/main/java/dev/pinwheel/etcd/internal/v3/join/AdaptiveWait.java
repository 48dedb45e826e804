package dev.pinwheel.etcd.internal.v3.join;

import java.time.Duration;

/**
 * Limits how long a get waits for others to what batching can save (K8.1). Batching saves CPU time, so it helps only if
 * there are many callers and the load makes requests slower than the round trip. All times are in nanoseconds. Not
 * thread-safe.
 */
final class AdaptiveWait {
    /** About the time that a caller needs to wake up and make its next call, so that it can join the next batch. */
    private static final long WAIT_PER_CALL = 15_000;

    /** Batches remove about half of the delay that the load causes, and the wait must not shrink because of that. */
    private static final int DELAY_FACTOR = 2;

    /**
     * The wait is shortened by one part in this many of the round trip. Callers that need less CPU time than that are
     * limited by the network, and their delay is only jitter.
     */
    private static final int IDLE_PARTS = 8;

    /**
     * The peak concurrency is forgotten after one to two of these periods. It outlasts the dip when a batch's callers
     * return, but doesn't delay the few callers that remain after a burst.
     */
    private static final long PEAK_PERIOD = Duration.ofMillis(10).toNanos();

    /** The lowest latency is forgotten after one to two periods, because the client may have moved to a far member. */
    private static final long LOWEST_PERIOD = Duration.ofSeconds(10).toNanos();

    /** The weight of a sample in the average is one part in this many, as for TCP's round-trip time. */
    private static final int SMOOTHING = 8;

    private long peakSince;
    private int peak;
    private int peakBefore;
    private long lowestSince;
    private long lowest = Long.MAX_VALUE;
    private long lowestBefore = Long.MAX_VALUE;
    private long delay; // How much the average latency exceeds the lowest.

    /** Records a new call. {@code excess} is the number of open calls beyond {@link JoinRules#fewCalls}. */
    void onCall(int excess) {
        peak = Math.max(peak, excess);
    }

    void onLatency(long latency, long now) {
        boolean isFirst = lowest == Long.MAX_VALUE;
        if (isFirst || now - peakSince > PEAK_PERIOD) {
            peakSince = now;
            peakBefore = peak;
            peak = 0;
        }
        if (isFirst || now - lowestSince > LOWEST_PERIOD) {
            lowestSince = now;
            lowestBefore = lowest;
            lowest = latency;
        }
        lowest = Math.min(lowest, latency);
        delay += (latency - roundTrip() - delay) / SMOOTHING;
    }

    long limit() {
        long saved = Math.min(Math.max(peak, peakBefore) * WAIT_PER_CALL, DELAY_FACTOR * delay);
        return Math.max(0, saved - roundTrip() / IDLE_PARTS);
    }

    private long roundTrip() {
        return Math.min(lowest, lowestBefore);
    }
}
