/**
 * Watches of the v2 API: every visible change once and in order, or a gap that names the indexes in which changes may
 * be missing.
 *
 * <p>{@link dev.pinwheel.etcd.internal.v2.watch.PollingState} decides, without I/O, clock or thread.
 * {@link dev.pinwheel.etcd.internal.v2.watch.PollingWatch} does what it decides, and reports the results.
 *
 * <p><b>Why no change is lost.</b> Let {@code w} be the smallest index that the watch has not decided. Every visible
 * change below {@code w} was delivered, or lies in a gap that was reported. Let {@code S} be the index in the head of a
 * poll's response. The member registers the poll and searches its history in one step, at index {@code S}. Its history
 * has no holes, whether the member got it from the log or from a snapshot. (A snapshot skips the waiting polls, not the
 * history.) So {@code w} moves only in these cases:
 *
 * <ul>
 *   <li><i>An event with index {@code M ≤ S}</i> comes from the history. It is the first match, so nothing visible lies
 *       in [w, M). The watch delivers it, and {@code w = M + 1}.
 *   <li><i>An event with index {@code M > S}</i> has woken the poll. The search found nothing, so [w, S] is empty, and
 *       {@code w} becomes {@code f = max(w, S + 1)}. What happened in [f, M) is unknown, as the member may have skipped
 *       it with a snapshot. The member has {@code M} in its history now, so the watch polls again at {@code f}. It need
 *       not do so in two cases: if {@code M = f}; and if the event is a change of the watched key itself, whose
 *       {@code prevNode} is a file with a modifiedIndex below {@code f}. Every write gives a file the index of that
 *       write, so this file was not written, and no directory above it was removed, in [f, M). A creation has no
 *       prevNode, and the index of a directory does not change: in these cases the watch polls again.
 *   <li><i>A complete response without an event</i> says that [w, S] is empty. This counts only if the response comes
 *       from the member itself, not through a proxy, and if its headers show where the body ends: otherwise it may be a
 *       broken connection.
 *   <li><i>Silence</i> proves nothing by itself, because the event may be late on its connection. The watch ends a
 *       silent poll after most of a minute, or earlier if the members would soon forget {@code w}. The next poll asks
 *       at the same {@code w} on another connection or, if HTTP/2 shares connections, at another endpoint. If that one
 *       is silent, too, [w, S] counts as empty for the lower {@code S} of both. So the watch loses an event only if
 *       both connections deliver it after that time.
 *   <li><i>Error 401</i> says that the member no longer has all changes from {@code w} on. If a quorum read finds a
 *       file with a modifiedIndex below {@code w}, nothing visible has happened. Otherwise there is a gap up to the
 *       index of the read.
 * </ul>
 *
 * <p>A follower that lags ({@code S < w - 1}) proves nothing by waiting. A quorum read tells it from a cluster that was
 * restored from a backup, whose index is lower as a whole. A connection that breaks proves nothing either.
 *
 * <p><b>Limits.</b> A cluster that was restored under the same id, and has passed {@code w} before the watch asks it,
 * looks like the old one. And etcd 3.4.23 damages the history of a running member that receives a snapshot: new events
 * keep fields of old ones, and the search misses some. This lasts until 1,000 more changes have passed or the member is
 * restarted. If an event shows such damage, the watch asks another member, and reports a gap after three in a row. It
 * cannot notice damage that hides events without a sign. (A prevNode that is not the last change which the watch
 * delivered is no sign: a refresh changes the node's index without an event.)
 */
@NullMarked
package dev.pinwheel.etcd.internal.v2.watch;

import org.jspecify.annotations.NullMarked;
