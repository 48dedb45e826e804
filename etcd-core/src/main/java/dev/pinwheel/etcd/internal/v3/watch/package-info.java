/**
 * Watches of the v3 API: every change once and in order, or a gap that says that changes may be missing.
 *
 * <p>{@link WatchState} decides what a watch does next, without I/O. A {@link Watch} does it, and keeps the events in a
 * {@link Backlog} until its listener takes them. The watches of a client share a {@link WatchStream}, and
 * {@link WatchGroups} decides which of them also share a watch at the member. An event takes this way:
 *
 * <pre>
 * Transport → MessageStream → GrpcStream → WatchResponses → Watch → Backlog → listener
 * </pre>
 *
 * <p><b>States.</b> The state is a {@link WatchTask}. Unless the application gives a position, a watch reads where it
 * starts ({@code Begin}). It then receives changes ({@code Receive}). If its member has a lower revision than the watch
 * has seen, it reads the cluster's revision ({@code Verify}). After a gap it reads again ({@code Resync}), and either
 * delivers a snapshot and goes on, or ends with an exception ({@code ReportGap}), as its options say.
 *
 * <p><b>Why no change is lost.</b> A watch knows {@code next}, the first revision of which a change may not have been
 * delivered. It resumes there on each new stream, and drops earlier changes. If a stream ends within a revision, it
 * also skips as many changes of that revision as it has delivered. Apart from a gap, these rules move {@code next}:
 *
 * <ul>
 *   <li>The changes of a complete response move it past the last of them. The header does not count: it has the newest
 *       revision of the store, also if older changes are still to come.
 *   <li>A fragment of a response moves it to the revision of its last change, which may have more.
 *   <li>The end of a stream and the creation of a watch move nothing.
 *   <li>A progress notification moves it past the notified revision, but only if the member had the watch when it
 *       computed the notification; see {@link ProgressNotifications}.
 *   <li>A mirror ({@link MirrorWatch}) moves it past a revision at which a read has found the range equal to its
 *       entries. If a compacted revision may hide a restore, it reloads the range instead ({@code Recheck}).
 * </ul>
 *
 * <p><b>Gaps.</b> A watch has a gap if etcd has compacted the revision {@code next}, if another cluster responds, or if
 * the cluster was restored from a backup. A restored cluster can keep its id, so two signs show it. Either its revision
 * has gone back, which {@code Verify} finds. Or it lacks a recently received put, which {@link RestoreDetector}
 * remembers and {@link HistoryCheck} reads at its revision for each new stream. Events do not wait for that read, so
 * some can precede the gap. Without either sign, or if that revision is compacted, a restore without a revision bump
 * stays unnoticed. Old releases of etcd can also lose events without a sign; see
 * {@code docs/programming/guarantees.md}.
 *
 * <p><b>Slow listeners.</b> A shared stream never waits for a listener. A watch whose backlog is full leaves the
 * stream, and resumes at {@code next} when the backlog is empty. It then gets a dedicated stream, which the client
 * reads only as fast as the listener. If eight watches have such a stream, further slow ones share a second stream that
 * never waits.
 *
 * <p><b>Threads.</b> The transport's threads read the responses. Each watch handles its responses in order on the
 * thread that delivers them. Its listener is part of the client, and never blocks: it requests events as the
 * application takes them, on the application's thread or on the callback executor. The tasks of all streams run on the
 * timer {@code etcd-watches}, so that many watches cannot delay the renewal of a lease.
 *
 * <p><b>Example: the member freezes, and the next one lags.</b>
 *
 * <ol>
 *   <li>The engine's probes find that another member answers, and end the stream; see {@code FailoverPolicy}. If only
 *       the stream is dead, {@code WatchStream} ends it after an unanswered ping; see {@link PingTimeout}.
 *   <li>Each watch keeps its backlog and its {@code next}, and is created again on a new stream to another member.
 *   <li>That member's {@code created} has a revision below the last that the watch has seen. Either the member lags, or
 *       the cluster was restored. So the watch leaves the member, and reads the revision with a quorum.
 *   <li>If the cluster has reached the watch's revision, the watch is created again, and waits until the member has
 *       caught up. If two reads, a second apart, find a lower revision, the watch has a gap.
 * </ol>
 */
@NullMarked
package dev.pinwheel.etcd.internal.v3.watch;

import org.jspecify.annotations.NullMarked;
