package dev.pinwheel.etcd.internal.health;

import dev.pinwheel.etcd.internal.failover.Moment;
import dev.pinwheel.etcd.internal.failover.Probe;
import java.time.Duration;

/** The last probe of one kind on one connection. A late probe stays open, and no other follows it. Not thread-safe. */
final class ProbeSlot {
    private boolean isOpen;
    private long sentAt;
    private long endedAt;
    private long took;
    private Probe.Result result = Probe.Result.SILENT;

    ProbeSlot(long now) {
        sentAt = now - Duration.ofDays(1).toNanos();
        endedAt = sentAt;
    }

    /** Whether the last probe has ended, and the pause after it is over. */
    boolean isFree(long pause, Moment now) {
        return !isOpen && now.hasPassed(pause, endedAt);
    }

    boolean isOpen() {
        return isOpen;
    }

    long sentAt() {
        return sentAt;
    }

    /** Whether the member has responded to the last probe that has ended, and not before the given time. */
    boolean hasRespondedSince(long time) {
        return result != Probe.Result.SILENT && endedAt - time >= 0;
    }

    /** Returns the time of the last probe that has ended. */
    long took() {
        return took;
    }

    boolean wasHealthy() {
        return result == Probe.Result.HEALTHY;
    }

    void sent(long now) {
        isOpen = true;
        sentAt = now;
    }

    /** A probe has ended. Ignores one that another has superseded. */
    void ended(long probeSentAt, Probe.Result how, long now) {
        if (probeSentAt == sentAt) {
            isOpen = false;
            endedAt = now;
            took = now - sentAt;
            result = how;
        }
    }
}
