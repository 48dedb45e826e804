package dev.pinwheel.etcd.internal.v3.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinwheel.etcd.WatchPosition;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a stalled mirror should reload its range. A mirror is stalled if reads show changes that its watch does
 * not deliver (V5.5). A reload reads the whole range, so the timeout doubles with each reload, until the watch delivers
 * a change again. Has no I/O or clock. Thread-safe.
 */
final class StallDetector {
    private static final long INITIAL_TIMEOUT = Duration.ofSeconds(30).toNanos();
    private static final long MAX_TIMEOUT = Duration.ofMinutes(8).toNanos();

    /** Caps the stall time counted between two reads, so that an outage is not mistaken for a stalled watch. */
    private static final long MAX_STEP = Duration.ofSeconds(5).toNanos();

    @GuardedBy("this")
    private @Nullable WatchPosition position;

    @GuardedBy("this")
    private long lastRead;

    @GuardedBy("this")
    private long stalledNanos;

    @GuardedBy("this")
    private long timeout = INITIAL_TIMEOUT;

    /** Records that a read found the mirror out of date. Returns whether to reload the range. */
    synchronized boolean shouldReload(MirrorStore.State outdated, long now) {
        if (outdated.position().equals(position)) {
            stalledNanos += Math.min(now - lastRead, MAX_STEP);
        } else {
            position = outdated.position();
            stalledNanos = 0;
            timeout = outdated.isSnapshot() ? timeout : INITIAL_TIMEOUT;
        }
        lastRead = now;
        if (stalledNanos < timeout) {
            return false;
        }
        stalledNanos = 0;
        timeout = Math.min(2 * timeout, MAX_TIMEOUT);
        return true;
    }
}
