package dev.pinwheel.etcd.internal.runtime;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;

/** The application's threads that wait until some state has changed. Thread-safe. */
public final class WaitingThreads {
    private final ClientRuntime runtime;
    private final Queue<Thread> threads = new ConcurrentLinkedQueue<>();

    public WaitingThreads(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    /** Waits until a condition holds. Returns false if the time is over before. The caller must hold no lock. */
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
                runtime.parkApplication(condition, nanos == ClientRuntime.FOR_EVER ? nanos : left);
            }
            return true;
        } finally {
            threads.remove(Thread.currentThread());
        }
    }

    /** Lets all threads check their conditions, after a change. */
    public void wakeAll() {
        threads.forEach(runtime::unpark);
    }
}
