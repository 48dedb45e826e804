package dev.pinwheel.etcd.internal.v3.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides for which watches of a stream a progress report counts. Has no I/O or clock. Thread-safe.
 *
 * <p>A report holds for the watches that the member had when it handled the request. etcd queues reports behind
 * changes, and {@code created} in another queue, so either can overtake the other. Reports name no request, and etcd
 * drops some. Two facts still show that a report was computed after a watch was created:
 *
 * <ul>
 *   <li>Its revision is higher than that of the watch's {@code created}.
 *   <li>Each request gets at most one report, in order. So the requests that were sent before the watch's are used up
 *       at some point.
 * </ul>
 *
 * <p>A report that single watches have asked for goes only to them, so that its cost does not grow with the number of
 * watches. The others get one after {@link #request()}.
 *
 * @param <W> names a watch
 */
final class ProgressNotifications<W> {
    private static final long NOT_CREATED = Long.MAX_VALUE;

    @GuardedBy("this")
    private final Map<W, Known> watches = new LinkedHashMap<>();

    /** The watches that wait for a report which they have asked for. */
    @GuardedBy("this")
    private final Map<W, Known> asking = new LinkedHashMap<>();

    @GuardedBy("this")
    private boolean isNextForAll = true;

    @GuardedBy("this")
    private long requests;

    /** The member had handled at least so many requests when it computed the last report. */
    @GuardedBy("this")
    private long handled;

    @GuardedBy("this")
    private long highestRevision;

    @GuardedBy("this")
    private boolean hasCreated;

    @GuardedBy("this")
    private boolean isTrusted = true;

    private static final class Known {
        private final long requestsBefore;
        private final long start;
        private long createdAt = NOT_CREATED;
        private long reported;
        private long awaited;

        private Known(long requestsBefore, long start) {
            this.requestsBefore = requestsBefore;
            this.start = start;
            this.reported = start - 1;
        }
    }

    /** The client sends the request that creates a watch at this revision. */
    synchronized void onCreating(W watch, long start) {
        watches.put(watch, new Known(requests, start));
    }

    /** The member has created a watch, and its store has this revision. */
    synchronized void onCreated(W watch, long revision) {
        hasCreated = true;
        onStoreRevision(revision);
        Known known = watches.get(watch);
        if (known != null) {
            known.createdAt = revision;
        }
    }

    synchronized void remove(W watch) {
        watches.remove(watch);
        asking.remove(watch);
    }

    /** A response shows that the member's store has come so far. */
    synchronized void onStoreRevision(long revision) {
        highestRevision = Math.max(highestRevision, revision);
    }

    /** Returns whether reports can count at all. */
    synchronized boolean isTrusted() {
        return isTrusted;
    }

    /** Lets no report count from now on. */
    synchronized void distrust() {
        isTrusted = false;
    }

    /**
     * Returns whether the client should send a request for a report now, and counts that request. Before the first
     * {@code created}, a report would be mistaken for that of an old member.
     */
    synchronized boolean request() {
        isNextForAll = true;
        return count();
    }

    /** Does the same as {@link #request()} for one watch, which waits for a revision. */
    synchronized boolean request(W watch, long revision) {
        Known known = watches.get(watch);
        if (known != null) {
            known.awaited = Math.max(known.awaited, revision);
            asking.put(watch, known);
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

    /** Returns how many requests were counted. */
    synchronized long requests() {
        return requests;
    }

    /**
     * A report has arrived. Returns the watches that have received all changes up to its revision, if that is news.
     *
     * <p>Before 3.4.25 and 3.5.8, a report can overtake earlier changes (etcd issue 15220). Only those releases also
     * answer a request while the stream has no watch. So each stream begins with such a request, which is not counted.
     * If a report arrives before the first {@code created}, no report of this stream counts.
     */
    synchronized List<W> onNotification(long revision, MemberVersion version) {
        isTrusted &= hasCreated;
        if (!isTrusted) {
            return List.of();
        }
        onStoreRevision(revision);
        handled++;
        Map<W, Known> concerned = isNextForAll ? watches : asking;
        isNextForAll &= asking.isEmpty();
        if (!version.defersNotifications()) {
            for (Known known : concerned.values()) {
                if (revision > known.createdAt) {
                    handled = Math.max(handled, known.requestsBefore + 1);
                }
            }
        }
        List<W> confirmed = new ArrayList<>();
        concerned.forEach((watch, known) -> {
            // Until its created has arrived, the member holds back the changes of a watch.
            if (known.createdAt != NOT_CREATED && handled > known.requestsBefore && revision > known.reported) {
                known.reported = revision;
                confirmed.add(watch);
            }
        });
        asking.values().removeIf(known -> known.reported >= known.awaited);
        return confirmed;
    }

    /**
     * Returns the watches because of which others get no report. etcd sends none while a watch starts after the
     * revision of the store, which in a quiet cluster can last for ever.
     *
     * @param request the number of a request that has had time for its report
     */
    synchronized List<W> obstacles(long request) {
        List<W> obstacles = new ArrayList<>();
        long highest = highestRevision;
        if (isTrusted && watches.values().stream().anyMatch(known -> known.reported < highest)) {
            watches.forEach((watch, known) -> {
                if (known.start == highest + 1 && known.requestsBefore < request) {
                    obstacles.add(watch);
                }
            });
        }
        return obstacles;
    }
}
