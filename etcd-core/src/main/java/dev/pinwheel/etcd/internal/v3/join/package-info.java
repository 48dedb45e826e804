/**
 * Calls that share a transaction because they wait at the same time (K8).
 *
 * <p>{@link dev.pinwheel.etcd.internal.v3.join.Joiner} decides which calls go together, and when. {@code JoinedCalls}
 * sends gets and plain puts that way, and {@code v3.once.JoinedPuts} sends exactly-once puts.
 */
@NullMarked
package dev.pinwheel.etcd.internal.v3.join;

import org.jspecify.annotations.NullMarked;
