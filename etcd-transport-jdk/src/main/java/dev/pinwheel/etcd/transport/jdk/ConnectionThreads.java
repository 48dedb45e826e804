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
 * Creates the threads of a transport's connections, and waits for their end. Servlet containers report a thread as a
 * leak if it is still alive when its application has stopped. Thread-safe.
 */
final class ConnectionThreads implements ThreadFactory {
    /** A client has two transports, and its {@code close()} waits for at most 200 ms. */
    private static final Duration MAX_WAIT = Duration.ofMillis(100);

    private final ThreadFactory factory;
    private final Set<Thread> threads = Collections.newSetFromMap(new WeakHashMap<>()); // Guarded by this object.

    ConnectionThreads(ThreadFactory factory) {
        this.factory = factory;
    }

    @Override
    public Thread newThread(Runnable task) {
        Thread thread = requireNonNull(factory.newThread(task), "the factory gave no thread");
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
        boolean wasInterrupted = Thread.interrupted(); // Otherwise there would be no wait.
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
