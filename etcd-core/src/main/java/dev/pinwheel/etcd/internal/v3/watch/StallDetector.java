package dev.pinwheel.etcd.internal.v3.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinwheel.etcd.WatchPosition;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a mirror gives up its watch: reads show later changes, but the copy does not move (V5.5). The time
 * doubles while no watch delivers anything, because each attempt reads the whole range. Has no I/O or clock.
 * Thread-safe.
 */
final class StallDetector {
    private static final long FIRST_LIMIT = Duration.ofSeconds(30).toNanos();
    private static final long MAX_LIMIT = Duration.ofMinutes(8).toNanos();

    /** A longer time between two reads is an outage, in which no watch could have delivered. */
    private static final long MAX_STEP = Duration.ofSeconds(5).toNanos();

    @GuardedBy("this")
    private @Nullable WatchPosition position;

    @GuardedBy("this")
    private long lastRead;

    @GuardedBy("this")
    private long length;

    @GuardedBy("this")
    private long limit = FIRST_LIMIT;

    /** A read has found that this copy is outdated. Returns whether to load the range again. */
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
