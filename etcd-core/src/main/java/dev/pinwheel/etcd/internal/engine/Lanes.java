package dev.pinwheel.etcd.internal.engine;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinwheel.etcd.internal.failover.Targets;
import dev.pinwheel.etcd.spi.support.BackgroundLog;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Decides which lane a download may use (F24). A <i>lane</i> is an extra connection to a target. Snapshots and slow
 * watches need one, because HAProxy stops reading a whole connection while one of its streams is blocked. Thread-safe.
 *
 * <p>A load balancer may route a new connection to a hung member or to another cluster. After a lane has failed, its
 * target therefore gets no lanes for a minute. They then have new numbers, so that the transport opens new sockets
 * instead of reusing the one that failed.
 */
public final class Lanes {
    /** How many lanes to one target can be in use at once. Their users each choose a <i>slot</i> below this number. */
    public static final int SLOTS = 8;

    /**
     * The least time that a new lane gets for its handshakes and first response. Giving up costs a minute without
     * lanes, whereas waiting only delays a download.
     */
    public static final Duration SETUP_TIME = Duration.ofSeconds(2);

    private static final System.Logger LOG = BackgroundLog.named("dev.pinwheel.etcd");

    /** Long enough for a load balancer to notice a bad member, and to make failed tries cheap. */
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMinutes(1);

    /** Lane numbers repeat after this many failures, which bounds the sockets if there is no idle timeout. */
    private static final int ROUNDS = 4;

    /** A target's latest failure, and the set of lane numbers to use after it. */
    private record Failure(long at, int nextRound) {}

    @GuardedBy("this")
    private final Map<URI, Failure> failures = new HashMap<>();

    Lanes() {}

    /** Returns the number of a slot's lane; empty if one of the target's lanes has failed recently. */
    synchronized OptionalInt numberOf(URI target, int slot, long now) {
        Failure last = failures.get(target);
        return last != null && now - last.at() < PAUSE_AFTER_FAILURE.toNanos()
                ? OptionalInt.empty()
                : OptionalInt.of(1 + slot + SLOTS * roundOf(target));
    }

    /** Returns whether no lane to the target has failed since {@link #numberOf} returned this number. */
    synchronized boolean isCurrent(URI target, int number) {
        return (number - 1) / SLOTS == roundOf(target);
    }

    /** Records that a lane has failed. Lanes that fail together count once. */
    void onFailure(URI target, int number, long now) {
        if (addFailure(target, number, now)) {
            LOG.log(
                    Level.INFO,
                    () -> "an extra connection to " + Targets.describe(target) + " failed or reached another cluster."
                            + " Snapshots and slow watches will use the main connection for a minute");
        }
    }

    private synchronized boolean addFailure(URI target, int number, long now) {
        boolean isNew = isCurrent(target, number);
        if (isNew) {
            failures.put(target, new Failure(now, (roundOf(target) + 1) % ROUNDS));
        }
        return isNew;
    }

    synchronized void retainAll(Collection<URI> targets) {
        failures.keySet().retainAll(targets);
    }

    private synchronized int roundOf(URI target) {
        Failure last = failures.get(target);
        return last == null ? 0 : last.nextRound();
    }
}
