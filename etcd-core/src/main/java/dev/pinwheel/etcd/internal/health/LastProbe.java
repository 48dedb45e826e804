package dev.pinwheel.etcd.internal.health;

import dev.pinwheel.etcd.internal.failover.Moment;
import dev.pinwheel.etcd.internal.failover.Probe;
import java.time.Duration;

/**
 * The last probe of one kind on one connection. A late probe stays open, and no other follows it.
 *
 * @param endedAt like the time that it took and its result, this belongs to the last probe that has ended
 */
record LastProbe(boolean isOpen, long sentAt, long endedAt, long took, Probe.Result result) {
    /** Returns the state before the first probe. */
    static LastProbe none(long now) {
        long longAgo = now - Duration.ofDays(1).toNanos();
        return new LastProbe(false, longAgo, longAgo, 0, Probe.Result.SILENT);
    }

    /** Whether the last probe has ended, and the pause after it is over. */
    boolean isFree(long pause, Moment now) {
        return !isOpen && now.hasPassed(pause, endedAt);
    }

    /** Whether the member has responded to the last probe that has ended, and not before the given time. */
    boolean hasRespondedSince(long time) {
        return result != Probe.Result.SILENT && endedAt - time >= 0;
    }

    LastProbe sent(long now) {
        return new LastProbe(true, now, endedAt, took, result);
    }

    /** A probe has ended. Ignores one that another has superseded. */
    LastProbe ended(long probeSentAt, Probe.Result how, long now) {
        return probeSentAt == sentAt ? new LastProbe(false, sentAt, now, now - sentAt, how) : this;
    }
}
