package dev.pinwheel.etcd.internal.callback;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A callback, or the completion of a future. Several executors can have it, and the first one runs it. Thread-safe. */
final class Task implements Runnable {
    private final ThreadLocal<@Nullable Task> current;
    private final AtomicReference<@Nullable Runnable> action;
    private final long createdAt = System.nanoTime();
    private volatile @Nullable Completions operation;
    private volatile @Nullable Thread runner;

    /**
     * A task that has not begun.
     *
     * @param operation whose future it completes; null for a callback
     * @param current holds this task while it runs
     */
    Task(Runnable action, @Nullable Completions operation, ThreadLocal<@Nullable Task> current) {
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
        operation = null; // Or else a loop of calls would keep all of its tasks.
        Task outer = current.get();
        current.set(this);
        runner = Thread.currentThread();
        try {
            mine.run();
        } finally {
            runner = null;
            current.set(outer);
        }
    }

    boolean hasBegun() {
        return action.get() == null;
    }

    /** Whether it has begun, and its thread waits for something. */
    boolean isBlocked() {
        Thread thread = runner;
        return thread != null && thread.getState() != Thread.State.RUNNABLE;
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
