/**
 * Writes that take effect once or not at all.
 *
 * <p>A write is sent together with a change of a small key, its guard. Because the write depends on the guard's
 * revision, at most one of its copies can take effect, and the guard tells whether one did.
 * {@link dev.pinwheel.etcd.internal.v3.once.WriteState} decides what to send; {@code docs/protocol/exactly-once.md}
 * explains why that is right.
 */
@NullMarked
package dev.pinwheel.etcd.internal.v3.once;

import org.jspecify.annotations.NullMarked;
