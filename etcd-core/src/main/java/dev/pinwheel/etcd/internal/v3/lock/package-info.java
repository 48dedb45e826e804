/**
 * Locks and elections of the v3 API (L3), and the services for {@code etcd-recipes}.
 *
 * <p>Locks and elections are queues: the contender with the oldest key under the queue's prefix is first.
 * {@link dev.pinwheel.etcd.internal.v3.lock.LockRules} and {@link dev.pinwheel.etcd.internal.v3.lock.ElectionRules}
 * build the requests, and the {@code hold} package sends them.
 */
@NullMarked
package dev.pinwheel.etcd.internal.v3.lock;

import org.jspecify.annotations.NullMarked;
