package dev.pinwheel.etcd.internal.runtime;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Lets application threads wait for a condition, like a condition variable without a lock. Thread-safe. */
public final class WaitingThreads {
    private final ClientRuntime runtime;
    private final Consumer<Thread> unpark; // Created in advance, so that waking works even if the heap is full.
    private final Queue<Thread> threads = new ConcurrentLinkedQueue<>();

    public WaitingThreads(ClientRuntime runtime) {
        this.runtime = runtime;
        this.unpark = runtime::unpark;
    }

    /** Waits until a condition holds. Returns false on timeout. The caller must not hold a lock. */
    public boolean await(BooleanSupplier condition, long nanos) throws InterruptedException {
        if (condition.getAsBoolean()) {
            return true;
        }
        long start = runtime.nanoTime();
        threads.add(Thread.currentThread());
        try {
            while (!condition.getAsBoolean()) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                long left = nanos - (runtime.nanoTime() - start);
                if (left <= 0) {
                    return false;
                }
                runtime.parkApplication(condition, nanos == ClientRuntime.FOREVER ? nanos : left);
            }
            return true;
        } finally {
            threads.remove(Thread.currentThread());
        }
    }

    /** Wakes all waiting threads so that they recheck their conditions. */
    public void wakeAll() {
        threads.forEach(unpark);
    }
}
