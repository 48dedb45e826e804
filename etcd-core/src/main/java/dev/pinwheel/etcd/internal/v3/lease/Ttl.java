package dev.pinwheel.etcd.internal.v3.lease;

import java.time.Duration;

/** Validates the TTL of a lease. */
public final class Ttl {
    /** The default TTL of locks and elections. */
    public static final Duration DEFAULT = Duration.ofSeconds(15);

    private static final Duration MAX = Duration.ofHours(2_500_000); // etcd rejects longer TTLs.

    private Ttl() {}

    /** Checks that a TTL is in range, and rounds it up to whole seconds, as etcd requires. */
    public static Duration require(Duration ttl) {
        if (!ttl.isPositive() || ttl.compareTo(MAX) > 0) {
            throw new IllegalArgumentException("ttl must be positive and at most " + MAX.toSeconds() + " s: " + ttl);
        }
        return Duration.ofSeconds(ttl.plusNanos(999_999_999).toSeconds());
    }
}
