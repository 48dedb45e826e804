package dev.pinwheel.etcd.internal.v3.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinwheel.etcd.WatchPosition;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a mirror reloads its range, because reads show changes that its watch does not deliver (V5.5). A reload
 * reads the whole range, so the wait doubles with each reload, until the watch delivers a change again. Has no I/O or
 * clock. Thread-safe.
 */
final class StallDetector {
    private static final long FIRST_LIMIT = Duration.ofSeconds(30).toNanos();
    private static final long MAX_LIMIT = Duration.ofMinutes(8).toNanos();

    /**
     * The interval between two reads adds at most this much to the duration of a stall. A longer interval means an
     * outage, not a stalled watch.
     */
    private static final long MAX_STEP = Duration.ofSeconds(5).toNanos();

    @GuardedBy("this")
    private @Nullable WatchPosition position;

    @GuardedBy("this")
    private long lastRead;

    @GuardedBy("this")
    private long length;

    @GuardedBy("this")
    private long limit = FIRST_LIMIT;

    /** Records that a read has found the mirror outdated. Returns whether to load the range again. */
    synchronized boolean isTooLong(MirrorStore.State outdated, long now) {
        if (outdated.position().equals(position)) {
            length += Math.min(now - lastRead, MAX_STEP);
        } else {
            position = outdated.position();
            length = 0;
            limit = outdated.isSnapshot() ? limit : FIRST_LIMIT;
        }
        lastRead = now;
        if (length < limit) {
            return false;
        }
        length = 0;
        limit = Math.min(2 * limit, MAX_LIMIT);
        return true;
    }
}
