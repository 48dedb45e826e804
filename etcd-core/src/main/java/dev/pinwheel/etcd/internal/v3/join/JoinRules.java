package dev.pinwheel.etcd.internal.v3.join;

import java.time.Duration;

/**
 * The limits of a {@link Joiner}. Requests are counted separately for each set of calls that may share a transaction.
 *
 * @param fewCalls while no more than this many calls have recently been open at once, no call is held back for joining,
 *     because sending so few calls separately is faster
 * @param normalRequests new calls wait while this many requests are in flight
 * @param maxRequests the limit of requests in flight, even if calls have waited too long or fill a transaction. Only
 *     retries may exceed it
 * @param firstWait how long calls wait behind one slow request. The time doubles with each further request
 * @param maxCalls the most calls in one transaction. Servers accept 128 operations by default
 */
public record JoinRules(
        int fewCalls, int normalRequests, int maxRequests, Duration firstWait, Duration maxWait, int maxCalls) {

    /** The rules for gets. They set no limit on the requests in flight, so only {@code maxConcurrentCalls} applies. */
    static final JoinRules GETS =
            new JoinRules(8, 1, Integer.MAX_VALUE, Duration.ofMillis(1), Duration.ofMillis(1), 128);

    /**
     * The rules for plain puts. Requests to a stopped member stay open until their timeout. So calls wait longer with
     * each open request. Otherwise that member could use up all 32 requests before the client fails over.
     */
    static final JoinRules PUTS = new JoinRules(8, 1, 32, Duration.ofMillis(4), Duration.ofMillis(100), 128);

    /**
     * The rules for exactly-once puts. A transaction has room for 127 puts, because one operation changes the guard.
     * {@code maxRequests} need not exceed {@code normalRequests}, because an exactly-once write is retried on another
     * member if its member stops.
     */
    public static final JoinRules EXACTLY_ONCE = new JoinRules(0, 3, 3, Duration.ZERO, Duration.ZERO, 127);

    /** Returns how many nanoseconds calls wait behind the requests in flight. {@code requests} must be at least 1. */
    long waitBehind(int requests) {
        return Math.min(maxWait.toNanos(), firstWait.toNanos() << Math.min(requests - 1, 30));
    }
}
