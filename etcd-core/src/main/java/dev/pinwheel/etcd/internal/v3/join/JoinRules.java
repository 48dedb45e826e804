package dev.pinwheel.etcd.internal.v3.join;

import java.time.Duration;

/**
 * The limits of a {@link Joiner}. Requests are counted separately for each set of calls that may share a transaction.
 *
 * @param fewCalls calls are held back for batching only if concurrency has recently exceeded this number. At lower
 *     concurrency, sending them individually is faster
 * @param normalRequests new calls wait while this many requests are in flight
 * @param maxRequests the maximum number of requests in flight, even if a batch is full or overdue. Only retries may
 *     exceed it
 * @param firstWait how long calls wait behind one slow request. The wait doubles with each additional request in
 *     flight, up to {@code maxWait}
 * @param maxCalls the maximum number of calls per transaction. etcd accepts 128 operations by default
 * @param isAdaptive whether {@link AdaptiveWait} may shorten the wait
 */
public record JoinRules(
        int fewCalls,
        int normalRequests,
        int maxRequests,
        Duration firstWait,
        Duration maxWait,
        int maxCalls,
        boolean isAdaptive) {

    /** The rules for gets. They set no limit on the requests in flight, so only {@code maxConcurrentCalls} applies. */
    static final JoinRules GETS =
            new JoinRules(8, 1, Integer.MAX_VALUE, Duration.ofMillis(1), Duration.ofMillis(1), 128, false);

    /** The rules for gets without {@code joined()}, whose callers haven't chosen to trade latency for throughput. */
    static final JoinRules DEFAULT_GETS =
            new JoinRules(8, 1, Integer.MAX_VALUE, Duration.ofMillis(1), Duration.ofMillis(1), 128, true);

    /**
     * The rules for plain puts. The wait grows with each request in flight, because requests to a hung member stay open
     * until they time out. With a fixed wait, that member could tie up all 32 requests before the client fails over.
     */
    static final JoinRules PUTS = new JoinRules(8, 1, 32, Duration.ofMillis(4), Duration.ofMillis(100), 128, false);

    /**
     * The rules for exactly-once puts. A transaction has room for 127 puts, because one operation updates the guard. No
     * spare requests are needed beyond {@code normalRequests}, because an exactly-once write fails over from a hung
     * member instead of waiting for it.
     */
    public static final JoinRules EXACTLY_ONCE = new JoinRules(0, 3, 3, Duration.ZERO, Duration.ZERO, 127, false);

    /** Returns how many nanoseconds calls wait behind the requests in flight. {@code requests} must be at least 1. */
    long waitBehind(int requests) {
        return Math.min(maxWait.toNanos(), firstWait.toNanos() << Math.min(requests - 1, 30));
    }
}
