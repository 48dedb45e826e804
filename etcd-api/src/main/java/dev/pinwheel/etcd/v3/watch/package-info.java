/**
 * Watches and local copies of keys in the v3 API.
 *
 * <p>Start with {@link dev.pinwheel.etcd.v3.watch.Watcher} for individual changes, or
 * {@link dev.pinwheel.etcd.v3.watch.Mirror} for the current values. A watch does not need its own thread or connection.
 * If several watches have the same range and options, and have reached the same revision, the client receives each
 * change once and keeps one copy in memory.
 *
 * <p>A watch has a gap if the cluster has compacted revisions that the watch has not reached, because the client cannot
 * tell whether they affected its range. It also has a gap if the cluster ID has changed, or the cluster's revision has
 * gone backwards.
 *
 * <p>A cluster that was restored from a backup, or restarted without its data, can keep its ID and pass its old
 * revision before the client reconnects. To detect this after reconnecting, the client rereads the newest entry that
 * its watches have received, at that entry's revision. If the entry is missing or different, all of the client's
 * watches report a gap. Events are not held back during this read, so a few changes from the new history can arrive
 * before the gap.
 *
 * <p>This check misses a restore if the backup contains the entry, if the entry's revision has been compacted, or if no
 * watch has received an entry. It ignores puts received by watches that use
 * {@link dev.pinwheel.etcd.v3.watch.WatchOptions#withoutDeletes()}. After an undetected restore, a watch loses changes
 * without reporting a gap, so bump the revision when you restore a backup.
 *
 * <p>Before etcd 3.4.36 and 3.5.18, a watch loses deletes if etcd compacts at exactly the revision that the watch needs
 * next. The client protects newly opened watches against this, unless a load balancer mixes old and new members behind
 * one address. On those releases, the protection delays each watch's first events by up to 100 ms, which also affects
 * processes waiting for a lock.
 *
 * <p>Before etcd 3.4.31 and 3.5.13, a busy member can skip compacted changes without saying so. There, a watch that
 * starts or resumes in the past costs up to one small read, which reveals such a gap. Rarely, it reports a gap although
 * it has missed nothing. A watch that is already open can still lose changes if a compaction overtakes it.
 */
@NullMarked
package dev.pinwheel.etcd.v3.watch;

import org.jspecify.annotations.NullMarked;
