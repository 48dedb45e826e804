package dev.pinwheel.etcd.internal.v3.lease;

import java.time.Duration;

/** Validates the time to live of a lease. */
public final class Ttl {
    /** The default time to live of locks and elections. */
    public static final Duration DEFAULT = Duration.ofSeconds(15);

    private static final Duration MAX = Duration.ofHours(2_500_000); // etcd refuses more.

    private Ttl() {}

    /** Checks the range of a time to live, and rounds it up to whole seconds, which are etcd's unit. */
    public static Duration require(Duration ttl) {
        if (ttl.isNegative() || ttl.isZero() || ttl.compareTo(MAX) > 0) {
            throw new IllegalArgumentException(
                    "ttl must be positive and at most " + MAX.toSeconds() + " s: " + ttl);
        }
        return Duration.ofSeconds(ttl.plusNanos(999_999_999).toSeconds());
    }
}
