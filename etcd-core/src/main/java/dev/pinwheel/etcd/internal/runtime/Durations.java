package dev.pinwheel.etcd.internal.runtime;

import java.time.Duration;

/** Compares, validates and formats durations. */
public final class Durations {
    private Durations() {}

    public static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    public static Duration max(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? other : one;
    }

    /** Returns {@code time} if it is positive. Otherwise throws, with {@code advice} as the message's last sentence. */
    public static Duration requirePositive(String name, Duration time, String advice) {
        if (!time.isPositive()) {
            throw new IllegalArgumentException(name + " must be positive: " + time + ". " + advice);
        }
        return time;
    }

    /** Returns "2 s" or "250 ms", for messages. */
    public static String text(Duration time) {
        boolean isInSeconds =
                time.getNano() == 0 || (time.getSeconds() > 0 && time.toMillisPart() == 0) || time.getSeconds() > 1_000;
        return isInSeconds ? time.getSeconds() + " s" : time.toMillis() + " ms";
    }
}
