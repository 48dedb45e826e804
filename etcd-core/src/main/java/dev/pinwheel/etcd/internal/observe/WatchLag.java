package dev.pinwheel.etcd.internal.observe;

import dev.pinwheel.etcd.internal.runtime.ClientRuntime;

/** Measures how long a watch has been behind. One thread at a time may change it, and any thread may read it. */
public final class WatchLag {
    private static final long CURRENT = Long.MIN_VALUE;

    private final ClientRuntime runtime;
    private volatile long since = CURRENT;

    public WatchLag(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    /** Starts to measure, unless the watch is behind already. */
    public void behind() {
        if (since == CURRENT) {
            since = runtime.nanoTime();
        }
    }

    /** Records that the watch has been behind since {@code time}, a reading of {@link ClientRuntime#nanoTime}. */
    public void behindSince(long time) {
        since = time;
    }

    /** Stops measuring. */
    public void caughtUp() {
        if (since != CURRENT) {
            since = CURRENT;
        }
    }

    /** Returns zero if the watch is current. */
    public long nanos() {
        long start = since;
        return start == CURRENT ? 0 : runtime.nanoTime() - start;
    }
}
