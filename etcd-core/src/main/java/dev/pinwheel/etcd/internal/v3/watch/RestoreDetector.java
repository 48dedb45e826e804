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
 * <p>A cluster that was restored from a backup, or restarted without its data, keeps its ID and soon passes its old
 * revision. To detect this, the client remembers the newest entry that a watch has received. For each new stream,
 * {@link HistoryCheck} reads that entry's key again at the entry's revision. If the read does not return the same
 * entry, the history is lost.
 */
final class RestoreDetector {
    private final Runnable whenLost;

    @GuardedBy("this")
    private @Nullable Sample newest;

    /**
     * The value of {@link #newest} when the latest stream was opened. It is checked next, after {@link #pendingCheck}
     * has passed.
     */
    @GuardedBy("this")
    private @Nullable Sample beforeLastStream;

    @GuardedBy("this")
    private @Nullable Sample pendingCheck;

    @GuardedBy("this")
    private int losses;

    /**
     * An entry that a watch has received.
     *
     * @param reader the watch's reader, which has the key's namespace and the permission to read the key
     */
    record Sample(KeyValue entry, String clusterId, RangeReader reader) {
        long revision() {
            return entry.modRevision();
        }
    }

    /**
     * Creates a detector that has seen no entry.
     *
     * @param whenLost runs outside the lock each time {@link #losses()} increases
     */
    RestoreDetector(Runnable whenLost) {
        this.whenLost = whenLost;
    }

    /**
     * Returns how many times the history has been lost. A watch has a gap if this count has increased since the watch
     * started.
     */
    synchronized int losses() {
        return losses;
    }

    /** Returns whether a watch's history is not in doubt: no check is pending, and none has found a restore. */
    synchronized boolean isIntact(int lossesAtStart) {
        return pendingCheck == null && losses == lossesAtStart;
    }

    /**
     * Remembers the newest entry among a watch's events, for later checks.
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
     * Returns an entry from the event that is certain to be in etcd's history at the entry's {@code modRevision}. A put
     * qualifies only if it is the last change of its revision, because the same transaction could delete the key again.
     */
    private static Optional<KeyValue> storedEntry(WatchEvent event, boolean hasDeletes) {
        return switch (event) {
            case WatchEvent.Snapshot snapshot ->
                snapshot.entries().stream().max(Comparator.comparingLong(KeyValue::modRevision));
            case WatchEvent.Put put
            when hasDeletes && put.position().revision() == put.entry().modRevision() -> Optional.of(put.entry());
            case WatchEvent.Put _, WatchEvent.Delete _ -> Optional.empty();
        };
    }

    private synchronized void remember(Sample sample, int lossesAtStart) {
        if (lossesAtStart == losses && (newest == null || sample.revision() > newest.revision())) {
            newest = sample;
        }
    }

    /** Marks the newest entry for a check, because a new stream may lead to a restored cluster. */
    synchronized void onNewStream() {
        beforeLastStream = newest;
        if (pendingCheck == null) {
            pendingCheck = newest;
        }
    }

    /** Returns the entry that needs checking, if any. */
    synchronized Optional<Sample> pendingCheck() {
        return Optional.ofNullable(pendingCheck);
    }

    /**
     * Completes an entry's check without reporting a restore. Called when etcd still has the entry, or has compacted
     * its revision.
     */
    synchronized void accept(Sample sample) {
        if (sample.equals(pendingCheck)) {
            pendingCheck = sample.equals(beforeLastStream) ? null : beforeLastStream;
        }
    }

    /**
     * Reports the history as lost, because the cluster lacks the entry. Reports nothing if the cluster ID has changed.
     */
    void onMissing(Sample sample, WatchPosition present) {
        if (countLoss(sample, present)) {
            whenLost.run();
        }
    }

    private synchronized boolean countLoss(Sample sample, WatchPosition present) {
        if (!sample.equals(pendingCheck)) {
            return false;
        }
        forget();
        if (WatchState.differ(sample.clusterId(), present.clusterId())) {
            return false; // Each watch detects a changed cluster ID on its own.
        }
        losses++;
        return true;
    }

    /**
     * Treats {@link #pendingCheck} as missing if {@code present} has a lower revision or a different cluster ID. Called
     * by a watch that has confirmed a gap, because {@link HistoryCheck} cannot tell whether a lower revision means a
     * restored cluster or a lagging member.
     */
    void onWentBack(WatchPosition present) {
        pendingCheck()
                .filter(sample -> present.revision() < sample.revision()
                        || WatchState.differ(sample.clusterId(), present.clusterId()))
                .ifPresent(sample -> onMissing(sample, present));
    }

    /** Forgets all entries. Called when they can no longer be checked, or when no watch relies on them. */
    synchronized void forget() {
        newest = null;
        beforeLastStream = null;
        pendingCheck = null;
    }
}
