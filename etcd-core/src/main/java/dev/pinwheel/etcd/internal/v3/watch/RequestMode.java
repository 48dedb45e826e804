package dev.pinwheel.etcd.internal.v3.watch;

/**
 * The options for the next request that creates a {@link Watch} on a member. They apply to that request only.
 *
 * @param isSlow whether the watch waits for its listener to drain the backlog, and then uses a stream for slow watches
 * @param startsEarly whether the watch starts one revision before the first that it needs
 * @param skipsPast whether the watch starts at the member's current revision, and so may skip changes
 */
record RequestMode(boolean isSlow, boolean startsEarly, boolean skipsPast) {
    static final RequestMode NORMAL = new RequestMode(false, false, false);
    static final RequestMode SKIPPING_PAST = new RequestMode(false, false, true);

    RequestMode withSlow(boolean slow) {
        return new RequestMode(slow, startsEarly, skipsPast);
    }

    RequestMode withEarlyStart() {
        return new RequestMode(isSlow, true, skipsPast);
    }
}
