package dev.pinwheel.etcd.internal.v3.join;

import java.time.Duration;

/**
 * The numbers that a {@link Joiner} works with. Those of requests apply to each scope.
 *
 * @param fewCalls so many open calls are faster with a request each, so they do not wait
 * @param normalRequests calls wait while so many requests are under way
 * @param maxRequests the limit for calls that have waited too long, or fill a transaction
 * @param firstWait how long calls wait behind one slow request. The time doubles with each further one
 * @param maxCalls of one transaction. Servers accept 128 operations by default
 */
public record JoinRules(
        int fewCalls, int normalRequests, int maxRequests, Duration firstWait, Duration maxWait, int maxCalls) {

    /** Only {@code maxConcurrentCalls} limits the requests of gets. */
    static final JoinRules GETS =
            new JoinRules(8, 1, Integer.MAX_VALUE, Duration.ofMillis(1), Duration.ofMillis(1), 128);

    /**
     * Requests to a stopped member stay open until their timeout. The waits grow, so that some of the 32 are left when
     * the client has moved to another member.
     */
    static final JoinRules PUTS = new JoinRules(8, 1, 32, Duration.ofMillis(4), Duration.ofMillis(100), 128);

    /** One operation changes the guard. These requests leave a stopped member by themselves. */
    public static final JoinRules EXACTLY_ONCE = new JoinRules(0, 3, 3, Duration.ZERO, Duration.ZERO, 127);

    /** Returns how many nanoseconds calls wait behind so many requests, at least one. */
    long waitBehind(int requests) {
        return Math.min(maxWait.toNanos(), firstWait.toNanos() << Math.min(requests - 1, 30));
    }
}
