package dev.pinwheel.etcd.transport.okhttp;

import dev.pinwheel.etcd.spi.support.VirtualThreads;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A cached thread pool that never parks the submitting thread. The JDK's executors take a lock to add a thread. Before
 * Java 24, a virtual thread that parked there could starve, and block the pinned threads behind it. Thread-safe.
 */
final class LockFreePool implements Executor, AutoCloseable {
    private static final boolean MONITORS_PIN = Runtime.version().feature() < 24;

    @SuppressWarnings("UnnecessaryLambda") // Compared by identity.
    private static final Runnable STOP = () -> {};

    private final ThreadFactory factory;
    private final Duration maxIdle;
    // Each idle thread waits for one of these futures to deliver its next task.
    private final Deque<CompletableFuture<Runnable>> idle = new ConcurrentLinkedDeque<>();
    private volatile boolean isClosed;

    LockFreePool(ThreadFactory factory, Duration maxIdle) {
        this.factory = factory;
        this.maxIdle = maxIdle;
    }

    /** Returns whether the current thread must not take the locks of the JDK's executors. */
    static boolean isRequired() {
        return MONITORS_PIN && VirtualThreads.isCurrent();
    }

    /** Runs a step that takes such a lock: in this pool if {@linkplain #isRequired required}, and otherwise inline. */
    void runLocking(Runnable step) {
        if (!isRequired()) {
            step.run();
            return;
        }
        try {
            execute(step);
        } catch (RuntimeException | Error noThread) {
            step.run(); // The step must still run. If the factory is broken, new exchanges report that.
        }
    }

    @Override
    public void execute(Runnable task) {
        if (isClosed) {
            throw new RejectedExecutionException("the transport is closed");
        }
        for (CompletableFuture<Runnable> next = idle.pollLast(); next != null; next = idle.pollLast()) {
            if (next.complete(task)) {
                return;
            }
        }
        AtomicReference<Runnable> first = new AtomicReference<>(task);
        Thread thread = factory.newThread(() -> work(first));
        if (thread == null) {
            throw new RejectedExecutionException("the thread factory returned no thread");
        }
        thread.start();
    }

    /** Keeps no reference to a finished task, which may hold a large request. */
    private void work(AtomicReference<Runnable> next) {
        do {
            next.getAndSet(STOP).run();
            next.set(awaitTask());
        } while (!STOP.equals(next.get()));
    }

    @SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
    private Runnable awaitTask() {
        Thread.interrupted(); // Clear any interrupt that was meant for the previous task.
        CompletableFuture<Runnable> next = new CompletableFuture<>();
        idle.addLast(next);
        try {
            return next.get(isClosed ? 0 : maxIdle.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | InterruptedException | ExecutionException | OutOfMemoryError stoppedWaiting) {
            next.complete(STOP); // Has no effect if a task has just arrived.
            idle.remove(next);
            return next.join();
        }
    }

    /** Ends the idle threads now, and the others after their tasks. */
    @Override
    public void close() {
        isClosed = true;
        for (CompletableFuture<Runnable> next = idle.pollLast(); next != null; next = idle.pollLast()) {
            next.complete(STOP);
        }
    }
}
