package dev.pinwheel.etcd.internal.engine;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs tasks after a delay, on one thread per client. Tasks must not block. Thread-safe.
 *
 * <p>Most tasks are timeouts that are soon cancelled, because the response arrives. So neither a cancellation nor a
 * task that is due after the next one wakes the thread. A busy client wakes it a few times a second. An executor of the
 * JDK would wake it for each call that finds the queue empty.
 */
public final class Timer implements AutoCloseable {
    /** Half of what a long holds, so that sums with a clock cannot overflow. */
    private static final long FOR_EVER = Long.MAX_VALUE / 2;

    /** A task that was given to the timer. */
    @FunctionalInterface
    public interface Task {
        /** A task that never runs. */
        Task NEVER = () -> {};

        /** Prevents the task from running, if it has not begun. */
        void cancel();
    }

    /** When a task is due. Tasks that are due at the same time run in the order in which they were added. */
    private record Due(long at, long number) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            return at == other.at ? Long.compare(number, other.number) : Long.signum(at - other.at);
        }
    }

    private final ConcurrentSkipListMap<Due, Runnable> tasks = new ConcurrentSkipListMap<>();
    private final AtomicLong numbers = new AtomicLong();
    private final AtomicBoolean started = new AtomicBoolean();
    private final Thread thread;
    private volatile long wakesAt = System.nanoTime() + FOR_EVER;
    private volatile boolean closed;

    public Timer(ThreadFactory threads) {
        thread = threads.newThread(this::keepTime);
    }

    /**
     * Runs the task after the delay. Does nothing once the timer is closed, because closing the transport has already
     * ended all exchanges.
     */
    public Task after(Duration delay, Runnable task) {
        Due due = new Due(System.nanoTime() + nanos(delay), numbers.getAndIncrement());
        tasks.put(due, task);
        if (closed) {
            tasks.clear();
        } else if (!started.get() && started.compareAndSet(false, true)) {
            thread.start();
        } else if (due.at() - wakesAt < 0) {
            LockSupport.unpark(thread);
        }
        return () -> tasks.remove(due);
    }

    private void keepTime() {
        while (!closed) {
            // after() wakes this thread if it adds a task that is due earlier than wakesAt.
            wakesAt = System.nanoTime() + FOR_EVER;
            Map.Entry<Due, Runnable> first = tasks.firstEntry();
            if (first != null) {
                wakesAt = first.getKey().at();
            }
            long left = wakesAt - System.nanoTime();
            if (left > 0) {
                Thread.interrupted(); // If a task has left the flag set, the thread would not sleep.
                LockSupport.parkNanos(this, left);
            } else if (first != null && tasks.remove(first.getKey(), first.getValue())) {
                run(first.getValue());
            }
        }
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (Throwable broken) {
            // The next task has nothing to do with it.
            System.getLogger(Timer.class.getName()).log(System.Logger.Level.WARNING, "a timed task threw", broken);
        }
    }

    /** Returns a time in nanoseconds, at most half the range of a long, so that sums with a clock cannot overflow. */
    public static long nanos(Duration time) {
        return time.compareTo(Duration.ofNanos(FOR_EVER)) < 0 ? time.toNanos() : FOR_EVER;
    }

    @Override
    public void close() {
        closed = true;
        tasks.clear();
        LockSupport.unpark(thread);
    }
}
