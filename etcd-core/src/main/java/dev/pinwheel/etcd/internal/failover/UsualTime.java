package dev.pinwheel.etcd.internal.failover;

import java.time.Duration;

/**
 * How long a target usually takes to respond, in nanoseconds. One slow probe may have met a pause, so the time rises
 * only after two in a row. It falls with any quick response. Thread-safe; a race can lose one measurement.
 */
final class UsualTime {
    private static final long MIN = Duration.ofMillis(125).toNanos();
    private static final long MAX = Duration.ofSeconds(2).toNanos();

    private volatile long usual = MIN;
    private volatile long last = MIN;
    private volatile long lastEndedAt;

    UsualTime(long now) {
        lastEndedAt = now;
    }

    /** Notes the time of a probe, unless it overlaps with the one before. */
    void probed(long sentAt, long now) {
        if (sentAt - lastEndedAt >= 0) {
            long took = Math.max(MIN, Math.min(MAX, now - sentAt));
            usual = Math.min(took, last);
            last = took;
            lastEndedAt = now;
        }
    }

    /** Notes the time of a call. It says nothing if it is long, because the call may have had much to do. */
    void called(long took) {
        if (last > MIN && took < last) { // On a fast network, no call writes.
            last = Math.max(MIN, took);
            usual = Math.min(usual, last);
        }
    }

    /** The slow period may be over. If it is not, one more slow probe is enough. */
    void forget() {
        usual = MIN;
    }

    /** Returns after what time a probe is late: at least 250 ms. */
    long probeTime() {
        return 2 * usual;
    }
}
