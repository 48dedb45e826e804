package dev.pinwheel.etcd.internal.v3.lease;

import java.time.Duration;

/** Checks times to live. */
public final class Ttl {
    /** For locks and elections. */
    public static final Duration DEFAULT = Duration.ofSeconds(15);

    private static final Duration MAX = Duration.ofHours(2_500_000); // etcd refuses more.

    private Ttl() {}

    /** Returns the time in whole seconds, as etcd counts it. */
    public static Duration require(Duration ttl) {
        if (ttl.isNegative() || ttl.isZero() || ttl.compareTo(MAX) > 0) {
            throw new IllegalArgumentException(
                    "ttl is " + ttl + "; give a time above zero, and at most " + MAX.toSeconds() + " s");
        }
        return Duration.ofSeconds(ttl.plusNanos(999_999_999).toSeconds());
    }
}
