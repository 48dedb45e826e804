/**
 * Watches and local copies of keys in the v3 API.
 *
 * <p>Start with {@link dev.pinwheel.etcd.v3.watch.Watcher} for each change, or with
 * {@link dev.pinwheel.etcd.v3.watch.Mirror} for the current values. The watches of a client need no thread or
 * connection each. If several of them have the same range and options, and have reached the same revision, the client
 * receives each change once and keeps one copy in memory.
 *
 * <p>A watch has a gap if the cluster has compacted changes that the watch has not received, even if none of them was
 * in its range, because the client cannot tell. It also has a gap if the cluster has another id, or if its revision has
 * gone back.
 *
 * <p>A cluster that was restored from a backup, or has started again empty, can keep its id and pass its old revision
 * before the client is back. So after a reconnection, the client reads the newest entry that its watches have received,
 * at the revision of that entry. If the entry is missing or different, all watches of the client report a gap. Events
 * do not wait for this read, so a few changes of the new history can come before the gap.
 *
 * <p>That check misses a restore if the backup has the entry, if the cluster has compacted the revision of the entry,
 * or if no watch has received an entry. The puts of a watch
 * {@link dev.pinwheel.etcd.v3.watch.WatchOptions#withoutDeletes()} do not count for it. A watch then loses changes
 * without reporting a gap, so bump the revision when you restore a backup.
 */
@NullMarked
package dev.pinwheel.etcd.v3.watch;

import org.jspecify.annotations.NullMarked;
