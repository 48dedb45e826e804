/**
 * Watches of the v3 API (V1 to V5).
 *
 * <p>{@link dev.pinwheel.etcd.internal.v3.watch.WatchState} decides what a watch does next, without I/O. A
 * {@link dev.pinwheel.etcd.internal.v3.watch.Watch} does it, and holds the events that its listener has not taken. All
 * watches of a client share a {@link dev.pinwheel.etcd.internal.v3.watch.WatchStream}, apart from those that are too
 * slow for it. {@link dev.pinwheel.etcd.internal.v3.watch.WatchGroups} decides which of them also share a watch at the
 * member. {@link dev.pinwheel.etcd.internal.v3.watch.KnownHistory} decides whether a new stream still leads to the
 * history that they have followed.
 *
 * <p>A watch knows {@code next}, the first revision of which a change may not have been delivered. These rules decide
 * when it moves:
 *
 * <ul>
 *   <li>The changes of a complete response move it past the last of them. The header of the response does not count: it
 *       has the newest revision of the store, also if older changes are still to come.
 *   <li>The end of a stream, whatever the reason, and the creation of a watch move nothing.
 *   <li>A progress report moves it past its revision, but only if the member had the watch when it computed the report;
 *       see {@link dev.pinwheel.etcd.internal.v3.watch.ProgressReports}.
 *   <li>A mirror moves it past a revision at which a read has found the range equal to the copy.
 * </ul>
 */
@NullMarked
package dev.pinwheel.etcd.internal.v3.watch;

import org.jspecify.annotations.NullMarked;
