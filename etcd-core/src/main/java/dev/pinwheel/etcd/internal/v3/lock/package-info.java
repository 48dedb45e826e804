/**
 * Locks and elections of the v3 API (L3). Both are queues: the contender with the oldest key below the queue's name is
 * first.
 *
 * <p>{@link dev.pinwheel.etcd.internal.v3.lock.LockQueue} knows the requests and what the responses mean.
 * {@link dev.pinwheel.etcd.internal.v3.lock.Contender} decides what to do next.
 * {@link dev.pinwheel.etcd.internal.v3.lock.Acquisition} does it until the contender is first, and then returns its
 * {@link dev.pinwheel.etcd.internal.v3.lock.HeldPlace}.
 */
@NullMarked
package dev.pinwheel.etcd.internal.v3.lock;

import org.jspecify.annotations.NullMarked;
