package dev.pinwheel.etcd.internal.engine;

import java.time.Duration;

/**
 * How long etcd needs for a response. Keeps the slowest response of each of the last three seconds that had any, and
 * takes the middle one. So a stall does not count, because its responses arrive together. The estimate is never more
 * than the last response took, so a few slow calls do not count for the quick ones. Times are in nanoseconds.
 *
 * <p>Thread-safe; a race can lose a measurement. Every call reports here, so most reports take no lock.
 */
final class ResponseTime {
    private static final long PERIOD = Duration.ofSeconds(1).toNanos();

    private volatile long periodStart;
    private volatile long current;
    private volatile long previous;
    private volatile long oldest;
    private volatile long last;

    ResponseTime(long now) {
        this.periodStart = now;
    }

    void add(long took, long now) {
        if (now - periodStart > PERIOD) {
            beginPeriod(now);
        }
        last = took;
        if (took > current) {
            current = took;
        }
    }

    private synchronized void beginPeriod(long now) {
        if (now - periodStart > PERIOD) {
            oldest = previous;
            previous = current;
            current = 0;
            periodStart = now;
        }
    }

    /** Returns 0 until two periods have had responses. */
    synchronized long estimate() {
        long lower = Math.min(oldest, previous);
        long upper = Math.max(oldest, previous);
        return Math.min(last, Math.max(lower, Math.min(upper, current)));
    }
}
