package dev.pinwheel.etcd.internal.failover;

import java.time.Duration;
import java.util.random.RandomGenerator;

/** Pauses that begin with {@code first}, and double with each repetition until they reach {@code max}. */
public record BackOff(Duration first, Duration max) {
    /** The pauses of streams and calls that connect again. */
    public static final BackOff RECONNECTS = new BackOff(Duration.ofMillis(50), Duration.ofMillis(6_400));

    /** Any pause has reached its maximum by then, and none overflows. */
    private static final int MAX_DOUBLINGS = 20;

    /** Returns a back-off with another longest pause. */
    public BackOff upTo(Duration other) {
        return new BackOff(first, other);
    }

    /** Returns the pause with this number. The first has the number 1, and there is no pause before it. */
    public Duration pause(int number) {
        if (number < 1) {
            return Duration.ZERO;
        }
        Duration doubled = first.multipliedBy(1L << Math.min(number - 1, MAX_DOUBLINGS));
        return doubled.compareTo(max) < 0 ? doubled : max;
    }

    /**
     * Returns between half and all of that pause, so that clients which have failed together do not return together.
     */
    public Duration randomPause(int number, RandomGenerator random) {
        long half = pause(number).toNanos() / 2;
        return half == 0 ? Duration.ZERO : Duration.ofNanos(half + random.nextLong(half));
    }
}
