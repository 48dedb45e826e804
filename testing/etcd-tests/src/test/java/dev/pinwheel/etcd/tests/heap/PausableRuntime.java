package dev.pinwheel.etcd.tests.heap;

import dev.pinwheel.etcd.internal.runtime.SystemRuntime;
import dev.pinwheel.etcd.testing.FullHeap;

/** A runtime that can keep a client's timer, and the threads that wait for the client, from waking up. */
final class PausableRuntime extends SystemRuntime {
    private volatile boolean isPaused;

    void whilePaused(Runnable action) {
        isPaused = true;
        try {
            action.run();
        } finally {
            isPaused = false;
        }
    }

    @Override
    public void park(long nanos) {
        super.park(nanos);
        while (isPaused) {
            FullHeap.hold(1);
        }
    }
}
