/**
 * Batches concurrent calls into shared transactions, for {@code joined()} and for gets by default (K8).
 *
 * <p>{@link dev.pinwheel.etcd.internal.v3.join.Joiner} decides which calls form a batch, and when to send it.
 * {@code JoinedCalls} sends the batches of gets and plain puts, and {@code v3.once.JoinedPuts} sends the batches of
 * exactly-once puts.
 */
@NullMarked
package dev.pinwheel.etcd.internal.v3.join;

import org.jspecify.annotations.NullMarked;
