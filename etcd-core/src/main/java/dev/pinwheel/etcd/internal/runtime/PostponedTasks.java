package dev.pinwheel.etcd.internal.runtime;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A timer's queue of {@link VitalTask}s that ran out of memory. Never allocates. Thread-safe. */
final class PostponedTasks {
    /** Each failed try costs a full garbage collection, so tries must not follow each other immediately. */
    static final long PAUSE_NANOS = Duration.ofMillis(100).toNanos();

    private volatile @Nullable VitalTask first;
    private @Nullable VitalTask last;
    private long dueAt;

    boolean isEmpty() {
        return first == null;
    }

    /** Adds a task unless it is already queued. Delays the other tasks too, because the heap is still full. */
    synchronized void add(VitalTask task, long now) {
        if (task.isPostponed) {
            return;
        }
        task.isPostponed = true;
        dueAt = now + PAUSE_NANOS;
        if (last == null) {
            first = task;
        } else {
            last.next = task;
        }
        last = task;
    }

    /** Removes the oldest task. Returns null if none is due. */
    synchronized @Nullable VitalTask poll(long now) {
        VitalTask task = first;
        if (task == null || dueAt - now > 0) {
            return null;
        }
        first = task.next;
        if (task.next == null) {
            last = null;
        }
        task.next = null;
        task.isPostponed = false;
        return task;
    }
}
