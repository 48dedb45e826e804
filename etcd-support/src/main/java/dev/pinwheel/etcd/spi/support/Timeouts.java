package dev.pinwheel.etcd.spi.support;

import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;

/** Helpers for converting and scheduling timeouts. */
public final class Timeouts {

    /**
     * The longest timeout that {@link #millis} returns. Its milliseconds fit in an int, as some HTTP stacks require.
     */
    public static final Duration LONGEST = Duration.ofDays(20);

    private Timeouts() {}

    /**
     * Returns a timeout in milliseconds, capped at {@link #LONGEST}. Rounds up, because a fraction of a millisecond
     * must not become zero, which means "no limit" in most HTTP stacks.
     */
    public static long millis(Duration timeout) {
        return (timeout.compareTo(LONGEST) < 0 ? timeout : LONGEST)
                .plusNanos(999_999)
                .toMillis();
    }

    /** Returns a single-threaded scheduler that removes cancelled tasks from its queue. */
    public static ScheduledThreadPoolExecutor timer(ThreadFactory threads) {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, threads);
        timer.setRemoveOnCancelPolicy(true);
        return timer;
    }
}
