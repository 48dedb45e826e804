package dev.pinwheel.etcd.tests.heap;

import dev.pinwheel.etcd.internal.runtime.SystemRuntime;
import dev.pinwheel.etcd.testing.FullHeap;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A runtime that can keep a client's timer, and the threads that wait for the client, from waking up. It can also move
 * the client's clock forward.
 */
final class PausableRuntime extends SystemRuntime {
    /** The longest that a thread parks, so that the timer soon notices skipped time. */
    private static final long MAX_PARK = Duration.ofMillis(50).toNanos();

    private final AtomicLong skipped = new AtomicLong();
    private volatile boolean isPaused;

    void whilePaused(Runnable action) {
        isPaused = true;
        try {
            action.run();
        } finally {
            isPaused = false;
        }
    }

    void skip(Duration time) {
        skipped.addAndGet(time.toNanos());
    }

    @Override
    public long nanoTime() {
        return super.nanoTime() + skipped.get();
    }

    @Override
    public void park(long nanos) {
        super.park(Math.min(nanos, MAX_PARK));
        while (isPaused) {
            FullHeap.hold(1);
        }
    }
}
