package dev.pinwheel.etcd.internal.v2.watch;

import java.time.Duration;

/**
 * The attempts of a watch that have failed in a row.
 *
 * @param invalid how many of them with an invalid response
 */
record FailureCount(int count, int invalid) {
    static final FailureCount NONE = new FailureCount(0, 0);

    /** A poll that was open for this long counts as a success before its failure. */
    static final Duration LASTING = Duration.ofSeconds(1);

    private static final int MAX_INVALID = 3;

    FailureCount oneMore() {
        return new FailureCount(count + 1, invalid);
    }

    FailureCount oneMoreInvalid() {
        return new FailureCount(count + 1, invalid + 1);
    }

    /** Whether so many responses were invalid that the watch gives up. */
    boolean isHopeless() {
        return invalid >= MAX_INVALID;
    }
}
