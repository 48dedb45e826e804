package dev.pinwheel.etcd.embedded.wire.server;

import java.time.Duration;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A queue of delayed tasks. Used on the server's thread only. */
final class Timers {
    private final TreeSet<Timer> timers = new TreeSet<>(
            Comparator.<Timer>comparingLong(timer -> timer.nanos).thenComparingLong(timer -> timer.number));
    private final long start = System.nanoTime();
    private long count;

    record Timer(long nanos, long number, Runnable task) {}

    /** Schedules a task for {@code delay} after {@code from}, which must come from {@link #now}. Returns its timer. */
    Timer add(long from, Duration delay, Runnable task) {
        // Cap the delay, so that adding it to the start time cannot overflow.
        long nanos = Math.min(TimeUnit.NANOSECONDS.convert(delay), Long.MAX_VALUE / 2);
        Timer timer = new Timer(from + nanos, count++, task);
        timers.add(timer);
        return timer;
    }

    void cancel(Timer timer) {
        timers.remove(timer);
    }

    /** Runs the tasks that are due. Any tasks that they schedule wait for the next call. */
    void runDue() {
        long now = now();
        long firstNew = count;
        for (Timer next = first(); next != null && next.nanos <= now && next.number < firstNew; next = first()) {
            timers.remove(next);
            next.task.run();
        }
    }

    /**
     * Returns the timeout for {@code Selector.select}: the milliseconds until the next task (at least 1), or 0 to block
     * indefinitely if there is none.
     */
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
