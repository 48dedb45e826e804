package dev.pinwheel.etcd.internal.v2.watch;

import java.time.Duration;

/**
 * The attempts of a watch that have failed in a row.
 *
 * @param invalid how many of them with an invalid response
 * @param headTimeouts how many polls have waited in vain for their head since one has had it
 */
record FailureCount(int count, int invalid, int headTimeouts) {
    static final FailureCount NONE = new FailureCount(0, 0, 0);

    /** A poll that was open for this long counts as a success before its failure. */
    static final Duration MIN_STABLE_TIME = Duration.ofSeconds(1);

    private static final int MAX_INVALID = 3;

    FailureCount oneMore() {
        return new FailureCount(count + 1, invalid, headTimeouts);
    }

    FailureCount oneMoreInvalid() {
        return new FailureCount(count + 1, invalid + 1, headTimeouts);
    }

    /** A poll that has lasted needs no pause after it. So a poll is always open if a proxy holds back its head. */
    FailureCount afterHeadTimeout(Duration waited) {
        return new FailureCount(waited.compareTo(MIN_STABLE_TIME) >= 0 ? 1 : count + 1, invalid, headTimeouts + 1);
    }

    FailureCount afterHead() {
        return new FailureCount(count, invalid, 0);
    }

    /** Whether so many responses were invalid that the watch gives up. */
    boolean hasTooManyInvalid() {
        return invalid >= MAX_INVALID;
    }
}
