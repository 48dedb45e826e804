package dev.pinwheel.etcd.v2.keys;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.OptionalLong;

/** Checks the values that several options share. */
final class Condition {
    /**
     * Caps the TTL, because etcd stores the expiry time as 64-bit nanoseconds. A key that is due to expire after the
     * year 2262 would never expire.
     */
    private static final Duration MAX_TTL = Duration.ofDays(200 * 365);

    private Condition() {}

    static String prevValue(String value) {
        if (requireNonNull(value, "prevValue").isEmpty()) {
            throw new IllegalArgumentException(
                    "prevValue must not be empty, because etcd cannot compare against an empty value."
                            + " Use prevIndex instead");
        }
        return value;
    }

    static OptionalLong prevIndex(OptionalLong index) {
        if (index.isPresent() && index.getAsLong() < 1) {
            throw new IllegalArgumentException("prevIndex must be at least 1: " + index.getAsLong()
                    + ". Pass a node's modifiedIndex, or omit prevIndex");
        }
        return index;
    }

    static Duration ttl(Duration ttl) {
        if (!requireNonNull(ttl, "ttl").isPositive()) {
            throw new IllegalArgumentException(
                    "ttl must be positive: " + ttl + ". Omit it for a key that does not expire");
        }
        if (ttl.compareTo(MAX_TTL) > 0) {
            throw new IllegalArgumentException("ttl must be at most 200 years for etcd to store it: " + ttl
                    + ". Omit it for a key that does not expire");
        }
        return ttl;
    }
}
