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

    /** The peak concurrency drops by one in this many calls, so it outlasts the dip when a batch's callers return. */
    private static final int CALLS_PER_DECAY = 16;

    /** The lowest latency is forgotten after one to two periods, because the client may have moved to a far member. */
    private static final long PERIOD = Duration.ofSeconds(10).toNanos();

    /** The weight of a sample in the average is one part in this many, as for TCP's round-trip time. */
    private static final int SMOOTHING = 8;

    private int calls;
    private int peak;
    private long periodStart;
    private long lowest = Long.MAX_VALUE;
    private long lowestBefore = Long.MAX_VALUE;
    private long delay; // How much the average latency exceeds the lowest.

    /** Records a new call. {@code excess} is the number of open calls beyond {@link JoinRules#fewCalls}. */
    void onCall(int excess) {
        int decayed = ++calls % CALLS_PER_DECAY == 0 ? peak - 1 : peak;
        peak = Math.max(0, Math.max(excess, decayed));
    }

    void onLatency(long latency, long now) {
        if (lowest == Long.MAX_VALUE || now - periodStart > PERIOD) {
            periodStart = now;
            lowestBefore = lowest;
            lowest = latency;
        }
        lowest = Math.min(lowest, latency);
        delay += (latency - roundTrip() - delay) / SMOOTHING;
    }

    long limit() {
        return Math.max(0, Math.min(peak * WAIT_PER_CALL, DELAY_FACTOR * delay) - roundTrip() / IDLE_PARTS);
    }

    private long roundTrip() {
        return Math.min(lowest, lowestBefore);
    }
}
