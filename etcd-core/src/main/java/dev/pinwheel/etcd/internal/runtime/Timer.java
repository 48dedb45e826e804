package dev.pinwheel.etcd.internal.runtime;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks after a delay, on one thread. Tasks must not block. Thread-safe.
 *
 * <p>Most tasks are timeouts that are cancelled as soon as a response arrives. The thread is therefore not woken for a
 * cancellation, or for a task that is due after its next wake-up. The JDK's scheduled executor would wake it whenever a
 * task is added to an empty queue. New tasks are only sorted when the thread wakes, and by then most have been
 * cancelled. Those that are due much later stay unsorted for longer, because batching wakes the thread very often.
 */
public final class Timer implements AutoCloseable {
    /** The longest delay: half the range of a long, so that adding a clock reading does not overflow. */
    private static final long MAX_NANOS = Long.MAX_VALUE / 2;

    /** After this many new tasks the thread wakes anyway, so that cancelled ones do not pile up. */
    private static final int BATCH = 2_048;

    /** A task that is due later than this is usually a timeout, which is not worth sorting yet. */
    private static final long DISTANT_NANOS = Duration.ofMillis(100).toNanos();

    /** A task that was given to the timer. */
    @FunctionalInterface
    public interface Task {
        /** A task that never runs. */
        Task NEVER = () -> {};

        /** Prevents the task from running, if it has not begun. */
        void cancel();

        /** Cancels the task when the future ends in any way. */
        default void cancelWhenDone(CompletableFuture<?> future) {
            Futures.whenDone(future, (_, _) -> cancel());
        }
    }

    /** Tasks that are due at the same time run in the order in which they were added. */
    private final class ScheduledTask implements Task, Comparable<ScheduledTask> {
        private final long at;
        private final long number = numbers.incrementAndGet();
        private volatile @Nullable Runnable action;
        private volatile boolean isSorted;

        ScheduledTask(long at, Runnable action) {
            this.at = at;
            this.action = action;
        }

        @Override
        public void cancel() {
            action = null;
            if (isSorted) {
                unsort();
            }
        }

        /** Removes a task whose action has been cleared. */
        void unsort() {
            try {
                sorted.remove(this);
            } catch (OutOfMemoryError full) {
                // Even a removal allocates. If the task is still there, the timer removes it when it is due.
            }
        }

        void sort() {
            Runnable wanted = action;
            if (wanted != null) {
                sorted.put(this, wanted);
                isSorted = true;
                if (action == null) { // A concurrent cancel() may not have seen isSorted.
                    sorted.remove(this);
                }
            }
        }

        @Override
        public int compareTo(ScheduledTask other) {
            return at == other.at ? Long.compare(number, other.number) : Long.signum(at - other.at);
        }
    }

    private final Queue<ScheduledTask> added = new ConcurrentLinkedQueue<>();
    private final ConcurrentSkipListMap<ScheduledTask, Runnable> sorted = new ConcurrentSkipListMap<>();
    private final PostponedTasks postponed = new PostponedTasks();
    private final AtomicLong numbers = new AtomicLong();
    private final AtomicBoolean started = new AtomicBoolean();
    private final ClientRuntime runtime;
    private final Thread thread;
    private volatile long wakesAt;
    private volatile boolean closed;

    // Only the timer's thread uses these two fields. An ArrayDeque would lose its tasks if a full heap kept it from
    // growing.
    private final List<ScheduledTask> distant = new ArrayList<>();
    private long firstDistantAt;

    public Timer(ClientRuntime runtime) {
        this(runtime, "etcd-timer");
    }

    /** A timer whose thread has this name. The first task starts the thread. */
    public Timer(ClientRuntime runtime, String name) {
        this.runtime = runtime;
        this.thread = runtime.threads(name).newThread(this::runLoop);
        this.wakesAt = runtime.nanoTime() + MAX_NANOS;
    }

    public ClientRuntime runtime() {
        return runtime;
    }

    /**
     * Runs the task after the delay. Does nothing once the timer is closed, because closing the transport has already
     * ended all exchanges.
     */
    public Task after(Duration delay, Runnable task) {
        ScheduledTask due = new ScheduledTask(runtime.nanoTime() + nanos(delay), task);
        added.add(due);
        if (closed) {
            added.clear();
        } else if (!started.get() && started.compareAndSet(false, true)) {
            start();
        } else if (due.at - wakesAt < 0 || due.number % BATCH == 0) {
            runtime.unpark(thread);
        }
        return due;
    }

    /** Resubmits a task after a short pause, unless the timer is closed. Works even if the heap is full. */
    void postpone(VitalTask task) {
        if (closed) {
            return;
        }
        postponed.add(task, runtime.nanoTime());
        if (started.compareAndSet(false, true)) {
            start();
        } else {
            runtime.unpark(thread);
        }
    }

    private void start() {
        try {
            thread.start();
        } catch (OutOfMemoryError tooManyThreads) {
            started.set(false); // The next task tries again.
            throw tooManyThreads;
        }
    }

    private void runLoop() {
        while (!closed) {
            try {
                resubmitPostponed(0);
                runOrSleep();
            } catch (Throwable thrown) {
                Futures.log(thrown); // A task has thrown, or the heap is full. The other deadlines still have to fire.
            }
        }
        sorted.clear();
        distant.clear();
        // Closing the client skips a watch that has already failed, so its postponed report needs a last try.
        resubmitPostponed(PostponedTasks.PAUSE_NANOS);
    }

    private void resubmitPostponed(long dueWithinNanos) {
        while (!postponed.isEmpty()) {
            VitalTask due = postponed.poll(runtime.nanoTime() + dueWithinNanos);
            if (due == null) {
                return;
            }
            try {
                due.submit();
            } catch (Throwable thrown) {
                Futures.log(thrown);
            }
        }
    }

    private void runOrSleep() {
        // after() wakes this thread if it adds a task that is due earlier than wakesAt.
        wakesAt = runtime.nanoTime() + MAX_NANOS;
        boolean hasAll = sortAdded();
        sortDistantIfDue();
        Map.Entry<ScheduledTask, Runnable> first = sorted.firstEntry();
        if (!distant.isEmpty() && (first == null || firstDistantAt - first.getKey().at <= 0)) {
            first = null;
            wakesAt = firstDistantAt;
        } else if (first != null) {
            wakesAt = first.getKey().at;
        }
        long left = wakesAt - runtime.nanoTime();
        if (left > 0 && hasAll) {
            Thread.interrupted(); // Clear an interrupt left by a task, or park() would not block.
            runtime.park(postponed.isEmpty() ? left : Math.min(left, PostponedTasks.PAUSE_NANOS));
        } else if (left <= 0 && first != null) {
            Runnable action = first.getKey().action;
            first.getKey().action = null; // Release the action; the owner may keep the Task for a long time.
            first.getKey().unsort();
            if (action != null) {
                action.run();
            }
        }
    }

    /**
     * Moves tasks from {@code added} to {@code sorted} or {@code distant}, and returns whether it emptied
     * {@code added}. Stops after one batch, so that new tasks cannot delay those that are due.
     */
    private boolean sortAdded() {
        long now = runtime.nanoTime();
        for (int i = 0; i < BATCH; i++) {
            ScheduledTask next = added.peek();
            if (next == null) {
                return true;
            }
            if (next.at - now > DISTANT_NANOS && next.action != null) {
                firstDistantAt = distant.isEmpty() || next.at - firstDistantAt < 0 ? next.at : firstDistantAt;
                distant.add(next);
            } else {
                next.sort();
            }
            added.poll(); // Remove it last, so that it is not lost if sorting runs out of memory.
        }
        return false;
    }

    /** Sorts the distant tasks once the first of them is due, or when they fill a batch. */
    private void sortDistantIfDue() {
        if (distant.size() >= BATCH || firstDistantAt - runtime.nanoTime() <= 0) {
            distant.forEach(ScheduledTask::sort);
            distant.clear();
        }
    }

    /** Converts a duration to nanoseconds, capped at {@code MAX_NANOS} to avoid overflow. */
    public static long nanos(Duration time) {
        return time.compareTo(Duration.ofNanos(MAX_NANOS)) < 0 ? time.toNanos() : MAX_NANOS;
    }

    @Override
    public void close() {
        closed = true;
        added.clear();
        runtime.unpark(thread);
    }
}
