package dev.pinwheel.etcd.internal.v3.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides which of a stream's watches a progress notification applies to. Has no I/O or clock. Thread-safe.
 *
 * <p>A notification is valid only for the watches that existed on the member when it handled the request. etcd sends
 * notifications and {@code created} responses through different queues, so either can overtake the other. A
 * notification does not say which request it answers, and etcd ignores some requests. Even so, either of these proves
 * that a notification was computed after a watch was created:
 *
 * <ul>
 *   <li>Its revision is higher than the revision in the watch's {@code created} response.
 *   <li>N progress requests preceded the watch, and N notifications have already arrived. Each request gets at most one
 *       notification, in order, so this one must answer a later request.
 * </ul>
 *
 * <p>A notification is normally applied only to the watches that requested one, which keeps the cost low on a stream
 * with many watches. {@link #request()} asks on behalf of all watches.
 *
 * @param <W> the type that identifies a watch
 */
final class ProgressNotifications<W> {
    private static final long NOT_CREATED = Long.MAX_VALUE;

    @GuardedBy("this")
    private final Map<W, WatchProgress> watches = new LinkedHashMap<>();

    /** The watches that have requested progress and have not yet reached their awaited revision. */
    @GuardedBy("this")
    private final Map<W, WatchProgress> asking = new LinkedHashMap<>();

    @GuardedBy("this")
    private boolean isNextForAll = true;

    @GuardedBy("this")
    private long requests;

    /** A lower bound on how many progress requests the member had handled when it sent its last notification. */
    @GuardedBy("this")
    private long handled;

    @GuardedBy("this")
    private long highestRevision;

    @GuardedBy("this")
    private long firstRevision = NOT_CREATED;

    @GuardedBy("this")
    private boolean hasCreated;

    @GuardedBy("this")
    private boolean isTrusted = true;

    private static final class WatchProgress {
        private final long requestsBefore;
        private final long start;
        private long createdAt = NOT_CREATED;
        private long reported;
        private long awaited;

        private WatchProgress(long requestsBefore, long start) {
            this.requestsBefore = requestsBefore;
            this.start = start;
            this.reported = start - 1;
        }
    }

    /** Records that the client is asking the member to create a watch from revision {@code start}. */
    synchronized void onCreating(W watch, long start) {
        watches.put(watch, new WatchProgress(requests, start));
    }

    /** Records that the member has created a watch while its store was at {@code revision}. */
    synchronized void onCreated(W watch, long revision) {
        hasCreated = true;
        firstRevision = Math.min(firstRevision, revision);
        onStoreRevision(revision);
        WatchProgress progress = watches.get(watch);
        if (progress != null) {
            progress.createdAt = revision;
        }
    }

    synchronized void remove(W watch) {
        watches.remove(watch);
        asking.remove(watch);
    }

    /** Records a revision that the member's store has reached. */
    synchronized void onStoreRevision(long revision) {
        highestRevision = Math.max(highestRevision, revision);
    }

    /**
     * Returns the highest revision up to which this stream proves that the cluster was not restored after
     * {@code revision}. Returns {@code revision} itself if there is no such proof.
     *
     * <p>A restore ends every stream to a member, so all revisions seen on one stream belong to the same history. A
     * stream to a proxy can outlive a restore, but those streams are never trusted.
     */
    synchronized long sameHistoryUntil(long revision) {
        return isTrusted && firstRevision <= revision ? Math.max(revision, highestRevision) : revision;
    }

    /** Returns whether the notifications of this stream can be trusted. */
    synchronized boolean isTrusted() {
        return isTrusted;
    }

    /** Ignores all notifications from now on. */
    synchronized void distrust() {
        isTrusted = false;
    }

    /**
     * Returns whether to send a progress request for all watches now, and if so counts it. Returns false until the
     * member has created a watch, because {@link #onNotification} treats a notification before that point as a sign of
     * a buggy etcd release.
     */
    synchronized boolean request() {
        isNextForAll = true;
        return count();
    }

    /** Like {@link #request()}, but on behalf of a single watch that is waiting to reach {@code revision}. */
    synchronized boolean request(W watch, long revision) {
        WatchProgress progress = watches.get(watch);
        if (progress != null) {
            progress.awaited = Math.max(progress.awaited, revision);
            asking.put(watch, progress);
        }
        return count();
    }

    @GuardedBy("this")
    private boolean count() {
        boolean isUseful = isTrusted && hasCreated;
        if (isUseful) {
            requests++;
        }
        return isUseful;
    }

    /** Returns how many progress requests the two {@code request} methods have allowed. */
    synchronized long requests() {
        return requests;
    }

    /**
     * Returns the watches that a notification advances: they have received all changes up to {@code revision}.
     *
     * <p>In etcd releases before 3.4.25 and 3.5.8, a notification can overtake earlier changes (etcd issue 15220). Only
     * those releases also answer a request while the stream has no watch. To detect them, each stream sends one
     * uncounted progress request before its first watch. If a notification arrives before the first {@code created}, no
     * notification on this stream is trusted.
     */
    synchronized List<W> onNotification(long revision, MemberVersion version) {
        isTrusted &= hasCreated;
        if (!isTrusted) {
            return new ArrayList<>();
        }
        onStoreRevision(revision);
        handled++;
        Map<W, WatchProgress> candidates = isNextForAll ? watches : asking;
        isNextForAll &= asking.isEmpty();
        if (!version.defersNotifications()) {
            for (WatchProgress progress : candidates.values()) {
                if (revision > progress.createdAt) {
                    handled = Math.max(handled, progress.requestsBefore + 1);
                }
            }
        }
        List<W> confirmed = new ArrayList<>();
        candidates.forEach((watch, progress) -> {
            // The member holds back a watch's changes until it has sent the "created" response.
            if (progress.createdAt != NOT_CREATED
                    && handled > progress.requestsBefore
                    && revision > progress.reported) {
                progress.reported = revision;
                confirmed.add(watch);
            }
        });
        asking.values().removeIf(progress -> progress.reported >= progress.awaited);
        return confirmed;
    }

    /**
     * Returns the watches that block progress notifications on this stream. etcd sends no notification while any watch
     * has a start revision above the store's revision. Without new writes, that can last indefinitely.
     *
     * @param request the sequence number of a progress request that should have been answered by now
     */
    synchronized List<W> blockers(long request) {
        List<W> blockers = new ArrayList<>();
        long highest = highestRevision;
        if (isTrusted && watches.values().stream().anyMatch(progress -> progress.reported < highest)) {
            watches.forEach((watch, progress) -> {
                if (progress.start == highest + 1 && progress.requestsBefore < request) {
                    blockers.add(watch);
                }
            });
        }
        return blockers;
    }
}
