package dev.pinwheel.etcd.internal.v3.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the cluster still has the history that the watches have seen (V4.4). Has no I/O or clock.
 * Thread-safe.
 *
 * <p>A cluster that was restored, or has started again empty, keeps its id and soon passes its old revision. So the
 * client remembers the newest entry that a watch has received. Each new stream puts that entry in doubt, until a read
 * at the entry's revision has been answered. If the read finds something else, the history is lost.
 */
final class RestoreDetector {
    private final Runnable whenLost;

    @GuardedBy("this")
    private @Nullable Sample newest;

    /**
     * The newest entry from before the last stream. If an earlier entry is still in doubt, this one is checked after
     * it.
     */
    @GuardedBy("this")
    private @Nullable Sample beforeLastStream;

    @GuardedBy("this")
    private @Nullable Sample doubted;

    @GuardedBy("this")
    private int losses;

    /**
     * An entry that a watch has received.
     *
     * @param reader that of the watch, which has the namespace of the key and the right to read it
     */
    record Sample(KeyValue entry, String clusterId, RangeReader reader) {
        long revision() {
            return entry.modRevision();
        }
    }

    /**
     * Knows no entry yet.
     *
     * @param whenLost runs after {@link #losses()} has grown, without the lock
     */
    RestoreDetector(Runnable whenLost) {
        this.whenLost = whenLost;
    }

    /** Returns how often the history was lost. A watch has a gap if that number has grown since its start. */
    synchronized int losses() {
        return losses;
    }

    /**
     * A watch has received events.
     *
     * @param hasDeletes whether the watch receives deletions
     * @param lossesAtStart the {@link #losses()} at the start of the watch
     */
    void onEvents(List<WatchEvent> events, boolean hasDeletes, RangeReader reader, int lossesAtStart) {
        for (int i = events.size() - 1; i >= 0; i--) {
            WatchEvent event = events.get(i);
            Optional<KeyValue> entry = storedEntry(event, hasDeletes);
            if (entry.isPresent()) {
                remember(new Sample(entry.get(), event.position().clusterId(), reader), lossesAtStart);
                return;
            }
        }
    }

    /**
     * A transaction can delete the key that it has put. So a put counts only if it is the last change of its revision.
     */
    private static Optional<KeyValue> storedEntry(WatchEvent event, boolean hasDeletes) {
        if (event instanceof WatchEvent.Snapshot snapshot) {
            return snapshot.entries().stream().max(Comparator.comparingLong(KeyValue::modRevision));
        }
        if (event instanceof WatchEvent.Put put
                && hasDeletes
                && put.position().revision() == put.entry().modRevision()) {
            return Optional.of(put.entry());
        }
        return Optional.empty();
    }

    private synchronized void remember(Sample sample, int lossesAtStart) {
        if (lossesAtStart == losses && (newest == null || sample.revision() > newest.revision())) {
            newest = sample;
        }
    }

    /** A stream begins, and may lead to another history. */
    synchronized void onNewStream() {
        beforeLastStream = newest;
        if (doubted == null) {
            doubted = newest;
        }
    }

    /** Returns the entry to read. */
    synchronized Optional<Sample> doubted() {
        return Optional.ofNullable(doubted);
    }

    /** The cluster has this entry, or has compacted its revision, which proves nothing. */
    synchronized void accept(Sample sample) {
        if (sample.equals(doubted)) {
            doubted = sample.equals(beforeLastStream) ? null : beforeLastStream;
        }
    }

    /** A read of the cluster at this position has not found the entry. */
    void onMissing(Sample sample, WatchPosition present) {
        if (countLoss(sample, present)) {
            whenLost.run();
        }
    }

    private synchronized boolean countLoss(Sample sample, WatchPosition present) {
        if (!sample.equals(doubted)) {
            return false;
        }
        forget();
        if (WatchState.differ(sample.clusterId(), present.clusterId())) {
            return false; // Each watch notices another cluster by itself.
        }
        losses++;
        return true;
    }

    /**
     * A watch has found that the cluster has gone back to this position, or is another one. A read cannot show that,
     * because a member that only lags also refuses a revision that it has not reached.
     */
    void onWentBack(WatchPosition present) {
        doubted()
                .filter(sample -> present.revision() < sample.revision()
                        || WatchState.differ(sample.clusterId(), present.clusterId()))
                .ifPresent(sample -> onMissing(sample, present));
    }

    /** Forgets all entries, because no read can check them or no watch relies on them. */
    synchronized void forget() {
        newest = null;
        beforeLastStream = null;
        doubted = null;
    }
}
