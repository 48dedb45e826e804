package dev.pinwheel.etcd.internal.failover;

import java.time.Duration;
import java.util.random.RandomGenerator;

/** An exponential back-off: the pauses begin with {@code first}, and double until they reach {@code max}. */
public record BackOff(Duration first, Duration max) {
    /** The back-off for streams and calls that reconnect. */
    public static final BackOff RECONNECTS = new BackOff(Duration.ofMillis(50), Duration.ofMillis(6_400));

    /** Limits the exponent to prevent an overflow. Every back-off has reached its maximum by then. */
    private static final int MAX_DOUBLINGS = 20;

    /** Returns a copy of this back-off with another maximum. */
    public BackOff upTo(Duration other) {
        return new BackOff(first, other);
    }

    /** Returns the pause with this number, counted from 1. Returns zero for a lower number. */
    public Duration pause(int number) {
        if (number < 1) {
            return Duration.ZERO;
        }
        Duration doubled = first.multipliedBy(1L << Math.min(number - 1, MAX_DOUBLINGS));
        return doubled.compareTo(max) < 0 ? doubled : max;
    }

    /**
     * Returns a random time between half and all of {@link #pause}, so that clients which have failed together do not
     * retry together.
     */
    public Duration randomPause(int number, RandomGenerator random) {
        long half = pause(number).toNanos() / 2;
        return half == 0 ? Duration.ZERO : Duration.ofNanos(half + random.nextLong(half));
    }
}
