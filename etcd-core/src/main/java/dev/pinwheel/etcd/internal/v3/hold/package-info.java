/**
 * Holding a key: what locks, leaderships, exclusive keys and recipes have in common.
 *
 * <p>A {@link dev.pinwheel.etcd.internal.v3.hold.Hold} knows whether a key is still held, and the application has it as
 * a {@link dev.pinwheel.etcd.internal.v3.hold.HeldLock}.
 *
 * <p>Most keys are won in a queue. Its {@link dev.pinwheel.etcd.provider.QueueRules} know the requests and what the
 * responses mean. {@link dev.pinwheel.etcd.internal.v3.hold.Acquisition} sends them, waits, and repeats what has
 * failed.
 */
@NullMarked
package dev.pinwheel.etcd.internal.v3.hold;

import org.jspecify.annotations.NullMarked;
