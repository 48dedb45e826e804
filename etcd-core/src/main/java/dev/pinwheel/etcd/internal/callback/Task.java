package dev.pinwheel.etcd.internal.callback;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A callback or the completion of a future. It may be submitted to several executors, but only runs once. Thread-safe.
 */
final class Task implements Runnable {
    private final ThreadLocal<@Nullable Task> current;
    private final AtomicReference<@Nullable Runnable> action;
    private final long createdAt;
    private volatile @Nullable Completions operation;
    private volatile @Nullable Thread runner;

    /**
     * The callback that may be waiting for this task's operation. It may also be waiting for any operation that this
     * task starts, for example through {@code thenCompose}.
     */
    private volatile @Nullable Task waiter;

    /**
     * Creates a task.
     *
     * @param operation the operation whose future this task completes; null for a callback
     * @param current set to this task while it runs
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
        operation = null; // Otherwise a long chain of calls would retain all its tasks.
        Task outer;
        try {
            outer = current.get();
            current.set(this);
        } catch (OutOfMemoryError full) {
            mine.run(); // A thread's first use of a ThreadLocal allocates. Dropping the task could silence a watch.
            return;
        }
        runner = Thread.currentThread();
        try {
            mine.run();
        } finally {
            waiter = firstRunning(waiter); // Skip finished waiters, so that they can be collected.
            runner = null;
            current.set(outer);
        }
    }

    /**
     * Returns the first running task in the chain of waiters that starts with {@code task}, or null if there is none.
     */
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

    /** Returns whether this task is running and its thread is blocked or waiting. */
    boolean isBlocked() {
        Thread thread = runner;
        return thread != null && thread.getState() != Thread.State.RUNNABLE;
    }

    /** Returns whether this task is blocked in {@code join} or {@code get} on any {@code CompletableFuture}. */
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
