package dev.pinwheel.etcd.spring.internal.reload;

import java.util.concurrent.TimeUnit;

/**
 * The next attempt to create a bean that fails with both the new and the previous values, and so holds up a change.
 *
 * @param refusal the status to report until the attempt succeeds
 * @param dueNanos a time of {@link System#nanoTime}
 */
record BeanRetry(String bean, String refusal, long delayMillis, long dueNanos) {
    private static final long MIN_DELAY_MILLIS = 500;

    /** Short enough that a change arrives within a minute after a long outage. */
    private static final long MAX_DELAY_MILLIS = 30_000;

    /** Returns an attempt that waits twice as long as the previous one, whose delay is 0 if there was none. */
    static BeanRetry after(long previousDelayMillis, String bean, String refusal) {
        long delay = Math.max(MIN_DELAY_MILLIS, Math.min(2 * previousDelayMillis, MAX_DELAY_MILLIS));
        return new BeanRetry(bean, refusal, delay, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delay));
    }

    long millisLeft() {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(dueNanos - System.nanoTime()));
    }
}
