/**
 * Implements v2 watches with long polls. A watch delivers every visible change once and in order, or reports a gap with
 * the range of indexes that it may have missed.
 *
 * <p>{@link dev.pinwheel.etcd.internal.v2.watch.PollingState} makes the decisions, without I/O, clocks or threads.
 * {@link dev.pinwheel.etcd.internal.v2.watch.PollingWatch} carries them out and feeds the results back.
 *
 * <p><b>Why no change is lost.</b> Let {@code w} be the lowest undecided index, meaning that every visible change below
 * {@code w} was delivered, or lies in a gap that was reported. Let {@code S} be the index in a poll's response headers.
 * The member registers the poll and searches its history atomically, at index {@code S}. Its history has no holes,
 * whether the member got it from the log or from a snapshot. (Changes that arrive in a snapshot appear in the history,
 * but do not wake waiting polls.) {@code w} therefore advances only in these cases:
 *
 * <ul>
 *   <li><i>An event with index {@code M ≤ S}</i> comes from the history. It is the first match, so nothing visible lies
 *       in [w, M). The watch delivers it, and {@code w = M + 1}.
 *   <li><i>An event with index {@code M > S}</i> has woken the poll. The search found nothing, so [w, S] is empty, and
 *       {@code w} becomes {@code f = max(w, S + 1)}. What happened in [f, M) is unknown, as the member may have skipped
 *       it with a snapshot. The member has {@code M} in its history now, so the watch polls again at {@code f}. The
 *       extra poll is unnecessary in two cases: if {@code M = f}; and if the event is a change of the watched key
 *       itself, whose {@code prevNode} is a file with a modifiedIndex below {@code f}. Every write gives a file the
 *       index of that write, so this file was not written, and no directory above it was removed, in [f, M). A creation
 *       has no prevNode, and the index of a directory does not change: in these cases the watch polls again.
 *   <li><i>A complete response without an event</i> says that [w, S] is empty. This counts only if the response comes
 *       from the member itself, not through a proxy, and if its headers show where the body ends: otherwise it may be a
 *       broken connection.
 *   <li><i>Silence</i> proves nothing by itself, because the event may be delayed in transit. The watch ends a silent
 *       poll after at most 55 s, or earlier if {@code w} is about to drop out of the members' history. The next poll
 *       asks at the same {@code w} on another connection or, if HTTP/2 shares connections, at another endpoint. If that
 *       one is silent, too, [w, S] counts as empty for the lower {@code S} of both. The watch can only lose an event if
 *       both connections delay it until their polls have been closed.
 *   <li><i>Error 401</i> says that the member no longer has all changes at or after {@code w}. If a quorum read finds a
 *       file with a modifiedIndex below {@code w}, nothing visible has happened. Otherwise there is a gap up to the
 *       index of the read.
 * </ul>
 *
 * <p>Silence from a lagging follower ({@code S < w - 1}) proves nothing. A quorum read distinguishes that follower from
 * a cluster that was restored from a backup, where every member has a lower index. A connection that breaks proves
 * nothing either.
 *
 * <p><b>Limits.</b> A cluster that was restored under the same id, and has passed {@code w} before the watch asks it,
 * looks like the old one. Also, etcd 3.4 and 3.5 corrupt the history of a running member that receives a snapshot: new
 * events keep fields of old ones, and the search misses some. This lasts until 1,000 more changes have passed or the
 * member is restarted. If an event is visibly corrupt, the watch asks another member, and reports a gap after three in
 * a row. It cannot detect corruption that only hides events. (A prevNode that differs from the last delivered change
 * does not prove corruption, because a refresh changes the node's index without an event.)
 */
@NullMarked
package dev.pinwheel.etcd.internal.v2.watch;

import org.jspecify.annotations.NullMarked;
