package dev.pinwheel.etcd.internal.failover;

import java.time.Duration;
import java.util.random.RandomGenerator;

/** An exponential backoff whose delay starts at {@code first} and doubles until it reaches {@code max}. */
public record BackOff(Duration first, Duration max) {
    /** The backoff for streams and calls that reconnect. */
    public static final BackOff RECONNECTS = new BackOff(Duration.ofMillis(50), Duration.ofMillis(6_400));

    /** Limits the exponent to prevent an overflow. Every backoff has reached its maximum by then. */
    private static final int MAX_DOUBLINGS = 20;

    /** Returns a copy with the given maximum delay. */
    public BackOff upTo(Duration other) {
        return new BackOff(first, other);
    }

    /** Returns the delay before the given retry, counting from 1. Returns zero if {@code number} is less than 1. */
    public Duration pause(int number) {
        if (number < 1) {
            return Duration.ZERO;
        }
        Duration doubled = first.multipliedBy(1L << Math.min(number - 1, MAX_DOUBLINGS));
        return doubled.compareTo(max) < 0 ? doubled : max;
    }

    /**
     * Returns {@link #pause} with jitter, from 50% to 100% of its value, so that clients that fail together do not
     * retry together.
     */
    public Duration randomPause(int number, RandomGenerator random) {
        long half = pause(number).toNanos() / 2;
        return half == 0 ? Duration.ZERO : Duration.ofNanos(half + random.nextLong(half));
    }
}
