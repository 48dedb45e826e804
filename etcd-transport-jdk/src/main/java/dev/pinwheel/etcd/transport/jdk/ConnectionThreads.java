package dev.pinwheel.etcd.transport.jdk;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Creates a transport's connection threads, and waits for them to exit. Servlet containers report a leak if a thread
 * outlives its application. Thread-safe.
 */
final class ConnectionThreads implements ThreadFactory {
    /** Half of the 200 ms that a client's {@code close()} may wait, because a client has two transports. */
    private static final Duration MAX_WAIT = Duration.ofMillis(100);

    private final ThreadFactory factory;
    private final Set<Thread> threads = Collections.newSetFromMap(new WeakHashMap<>()); // Guarded by this object.

    ConnectionThreads(ThreadFactory factory) {
        this.factory = factory;
    }

    @Override
    public Thread newThread(Runnable task) {
        Thread thread = requireNonNull(factory.newThread(task), "the thread factory returned null");
        synchronized (this) {
            threads.add(thread);
        }
        return thread;
    }

    /** Waits briefly until all threads have ended, unless this is one of them. Keeps the interrupt flag. */
    void awaitEnd() {
        List<Thread> all = all();
        if (all.contains(Thread.currentThread())) {
            return;
        }
        long deadline = System.nanoTime() + MAX_WAIT.toNanos();
        boolean wasInterrupted = Thread.interrupted(); // Clear the flag, or the join would throw immediately.
        try {
            for (Thread thread : all) {
                TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
            }
        } catch (InterruptedException interrupt) {
            wasInterrupted = true;
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private synchronized List<Thread> all() {
        return List.copyOf(threads);
    }
}
