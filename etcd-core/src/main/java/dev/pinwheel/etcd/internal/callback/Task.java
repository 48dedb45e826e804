package dev.pinwheel.etcd.internal.callback;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A callback, or the completion of a future. Several executors can have it, and the first one runs it. Thread-safe. */
final class Task implements Runnable {
    private final ThreadLocal<@Nullable Task> current;
    private final AtomicReference<@Nullable Runnable> action;
    private final long createdAt;
    private volatile @Nullable Completions operation;
    private volatile @Nullable Thread runner;

    /** The waiter of its operation. It may also wait for the operations that this task starts, as with thenCompose. */
    private volatile @Nullable Task waiter;

    /**
     * A task that has not begun.
     *
     * @param operation whose future it completes; null for a callback
     * @param current holds this task while it runs
     */
    Task(Runnable action, @Nullable Completions operation, ThreadLocal<@Nullable Task> current, long createdAt) {
        this.createdAt = createdAt;
        this.action = new AtomicReference<>(action);
        this.operation = operation;
        this.current = current;
    }

    @Override
    public void run() {
        Runnable mine = action.getAndSet(null);
        if (mine == null) {
            return;
        }
        Completions completed = operation;
        waiter = completed == null ? null : completed.waiter();
        operation = null; // Or else a loop of calls would keep all of its tasks.
        Task outer = current.get();
        current.set(this);
        runner = Thread.currentThread();
        try {
            mine.run();
        } finally {
            waiter = firstRunning(waiter); // For the same reason.
            runner = null;
            current.set(outer);
        }
    }

    /** Returns a task while it runs, and afterwards the nearest of its waiters that still does. */
    static @Nullable Task firstRunning(@Nullable Task task) {
        Task first = task;
        while (first != null && first.runner == null) {
            first = first.waiter;
        }
        return first;
    }

    boolean hasBegun() {
        return action.get() == null;
    }

    /** Whether it has begun, and its thread waits for something. */
    boolean isBlocked() {
        Thread thread = runner;
        return thread != null && thread.getState() != Thread.State.RUNNABLE;
    }

    /** Whether it has begun, and its thread is in {@code join} or {@code get} of any future. */
    boolean waitsForFuture() {
        Thread thread = runner;
        return thread != null && LockSupport.getBlocker(thread) instanceof CompletableFuture.AsynchronousCompletionTask;
    }

    long ageInNanos(long now) {
        return now - createdAt;
    }

    /** Null for a callback, and once the task has begun. */
    @Nullable
    Completions operation() {
        return operation;
    }
}
