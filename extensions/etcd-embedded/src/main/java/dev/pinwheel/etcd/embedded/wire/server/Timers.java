package dev.pinwheel.etcd.embedded.wire.server;

import java.time.Duration;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tasks with a delay. Used on the server's thread only. */
final class Timers {
    private final TreeSet<Timer> timers = new TreeSet<>(
            Comparator.<Timer>comparingLong(timer -> timer.nanos).thenComparingLong(timer -> timer.number));
    private final long start = System.nanoTime();
    private long count;

    record Timer(long nanos, long number, Runnable task) {}

    /** Adds a task that runs {@code delay} after {@code from}, a value of {@link #now}, and returns its timer. */
    Timer add(long from, Duration delay, Runnable task) {
        long nanos = Math.min(TimeUnit.NANOSECONDS.convert(delay), Long.MAX_VALUE / 2); // The sum must not overflow.
        Timer timer = new Timer(from + nanos, count++, task);
        timers.add(timer);
        return timer;
    }

    void cancel(Timer timer) {
        timers.remove(timer);
    }

    /** Runs the due tasks, except those that they add. */
    void runDue() {
        long now = now();
        long firstNew = count;
        for (Timer next = first(); next != null && next.nanos <= now && next.number < firstNew; next = first()) {
            timers.remove(next);
            next.task.run();
        }
    }

    /** Returns the time until the next task, at least 1; 0 if there is none, as selectors expect. */
    long millisToNext() {
        Timer next = first();
        return next == null ? 0 : Math.max(1, (next.nanos - now() + 999_999) / 1_000_000);
    }

    void clear() {
        timers.clear();
    }

    long now() {
        return System.nanoTime() - start;
    }

    private @Nullable Timer first() {
        return timers.isEmpty() ? null : timers.first();
    }
}
