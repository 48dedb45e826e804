/**
 * Implements v3 watches. A watch delivers every change exactly once and in order, or reports a <i>gap</i> in which
 * changes may have been missed.
 *
 * <p>{@link WatchState} decides what a watch does next, without I/O. A {@link Watch} carries out those decisions, and
 * buffers events in a {@link Backlog} until its listener takes them. A client's watches share a {@link WatchStream},
 * and {@link WatchGroups} decides which of them also share a server-side watch. Events follow this path:
 *
 * <pre>
 * Transport → MessageStream → GrpcStream → WatchResponses → Watch → Backlog → listener
 * </pre>
 *
 * <p><b>States.</b> The state is a {@link WatchTask}. Unless the application specifies a position, a watch first reads
 * its start revision ({@code Begin}). It then receives changes ({@code Receive}). If its member has a lower revision
 * than the watch has seen, it reads the cluster's revision ({@code Verify}). After a gap it reads again
 * ({@code Resync}), and either delivers a snapshot and continues, or ends with an exception ({@code ReportGap}),
 * depending on its options.
 *
 * <p><b>Why no change is lost.</b> A watch tracks {@code next}, the first revision that may still have undelivered
 * changes. It resumes there on each new stream, and drops earlier changes. If a stream ends partway through a revision,
 * the watch also skips the changes that it has already delivered from that revision. Apart from a gap, these rules move
 * {@code next}:
 *
 * <ul>
 *   <li>A complete response moves it past the response's last change. The header is ignored, because it holds the
 *       store's newest revision even if older changes are still to come.
 *   <li>A fragment of a response moves it to the revision of its last change, because that revision may continue in the
 *       next fragment.
 *   <li>Ending a stream or creating a watch does not move it.
 *   <li>A progress notification moves it past the notified revision, but only if the watch already existed when the
 *       member computed the notification; see {@link ProgressNotifications}.
 *   <li>A mirror ({@link MirrorWatch}) moves it past a revision at which a read showed that the range matches the
 *       mirror's entries. If a compacted revision may hide a restore, it reloads the range instead ({@code Recheck}).
 * </ul>
 *
 * <p><b>Gaps.</b> A watch has a gap if etcd has compacted the revision {@code next}, if another cluster responds, or if
 * the cluster was restored from a backup. A restored cluster can keep its ID, so the client looks for two other signs.
 * The first is a revision that has gone backwards, which {@code Verify} detects. The second is that a recently received
 * put is missing from the history: {@link RestoreDetector} remembers the put, and {@link HistoryCheck} reads it at its
 * revision for each new stream. Events do not wait for that read, so some may be delivered before the gap is reported.
 * Without either sign, or if that revision is compacted, a restore without a revision bump goes unnoticed. Old releases
 * of etcd can hide a compaction. {@link StartCheck} finds that when a watch starts or resumes, but not later; see
 * {@code docs/programming/guarantees.md}.
 *
 * <p><b>etcd's gRPC proxy.</b> The proxy can lose changes, so it never gets a watch of the application.
 * {@link ServerWatches} detects it on each stream, and {@link Watch#mayUseProxy} says which watches it does get.
 *
 * <p><b>Slow listeners.</b> A shared stream never waits for a listener. A watch whose backlog is full leaves the
 * stream, and resumes at {@code next} when the backlog is empty. It then gets a dedicated stream, which the client
 * reads only as fast as the listener, over a connection of its own. Without such a connection, the stream never waits
 * either. If eight watches already have a dedicated stream, any additional slow watches share a second stream that
 * never waits.
 *
 * <p><b>Threads.</b> The transport's threads read the responses. Each watch handles its responses in order on the
 * thread that delivers them. Its listener is part of the client, and never blocks: it requests events as the
 * application takes them, on the application's thread or on the callback executor. The tasks of all streams run on the
 * {@code etcd-watches} timer, so that many watches cannot delay lease renewals.
 *
 * <p><b>Example: the member freezes, and the next one lags.</b>
 *
 * <ol>
 *   <li>The engine's probes find that another member responds, and end the stream; see {@code FailoverPolicy}. If only
 *       the stream is dead, {@code WatchStream} ends it after an unanswered ping; see {@link PingTimeout}.
 *   <li>Each watch keeps its backlog and its {@code next}, and is recreated on a new stream to another member.
 *   <li>That member's {@code created} response has a lower revision than the watch has seen. Either the member lags, or
 *       the cluster was restored. To find out which, the watch leaves the stream and does a linearizable read of the
 *       revision.
 *   <li>If the cluster has reached the watch's revision, the watch is recreated, and waits until the member has caught
 *       up. If two reads, a second apart, find a lower revision, the watch has a gap.
 * </ol>
 */
@NullMarked
package dev.pinwheel.etcd.internal.v3.watch;

import org.jspecify.annotations.NullMarked;
