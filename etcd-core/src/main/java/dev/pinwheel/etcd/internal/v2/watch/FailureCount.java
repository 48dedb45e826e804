package dev.pinwheel.etcd.internal.v2.watch;

import java.time.Duration;

/**
 * Counts a watch's consecutive failed attempts.
 *
 * @param invalid how many of them received an invalid response
 * @param headTimeouts how many polls have timed out waiting for response headers since headers last arrived
 */
record FailureCount(int count, int invalid, int headTimeouts) {
    static final FailureCount NONE = new FailureCount(0, 0, 0);

    /** A poll that stays open this long before it fails resets the backoff. */
    static final Duration MIN_STABLE_TIME = Duration.ofSeconds(1);

    private static final int MAX_INVALID = 3;

    FailureCount oneMore() {
        return new FailureCount(count + 1, invalid, headTimeouts);
    }

    FailureCount oneMoreInvalid() {
        return new FailureCount(count + 1, invalid + 1, headTimeouts);
    }

    /**
     * Counts a timeout waiting for response headers. A long enough wait resets the backoff, so that a poll is always
     * open even behind a proxy that buffers the headers.
     */
    FailureCount afterHeadTimeout(Duration waited) {
        return new FailureCount(waited.compareTo(MIN_STABLE_TIME) >= 0 ? 1 : count + 1, invalid, headTimeouts + 1);
    }

    FailureCount afterHead() {
        return new FailureCount(count, invalid, 0);
    }

    /** Returns whether the watch should stop retrying after invalid responses. */
    boolean hasTooManyInvalid() {
        return invalid >= MAX_INVALID;
    }
}
