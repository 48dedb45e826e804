package dev.pinwheel.etcd.internal.engine;

import java.time.Duration;

/**
 * Estimates etcd's response time, in nanoseconds.
 *
 * <p>The estimate is the median of three values: the slowest response time in each of the last three seconds that had
 * responses. So a single stall does not raise the estimate, because its delayed responses all arrive in the same
 * second. The estimate also never exceeds the latest response time, so a few slow calls do not make quick calls look
 * slow.
 *
 * <p>Thread-safe, but concurrent updates can lose a measurement. Every call reports here, so most updates take no lock.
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

    /** Returns the estimate in nanoseconds, or 0 until responses have arrived in two separate one-second periods. */
    synchronized long estimate() {
        long lower = Math.min(oldest, previous);
        long upper = Math.max(oldest, previous);
        return Math.min(last, Math.max(lower, Math.min(upper, current)));
    }
}
