package dev.pinwheel.etcd.internal.runtime;

import java.time.Duration;

/** Compares, checks and writes durations. */
public final class Durations {
    private Durations() {}

    public static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    public static Duration max(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? other : one;
    }

    /** Returns a time of the user if it is above zero. Otherwise the message ends with the advice. */
    public static Duration requirePositive(String name, Duration time, String advice) {
        if (time.isNegative() || time.isZero()) {
            throw new IllegalArgumentException(name + " must be positive: " + time + ". " + advice);
        }
        return time;
    }

    /** Returns "2 s" or "250 ms", for messages. */
    public static String text(Duration time) {
        boolean isInSeconds = time.getNano() == 0 || time.getSeconds() > 1_000;
        return isInSeconds ? time.getSeconds() + " s" : time.toMillis() + " ms";
    }
}
