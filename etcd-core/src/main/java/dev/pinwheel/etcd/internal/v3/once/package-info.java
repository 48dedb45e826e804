/**
 * Writes that take effect once or not at all. A write is sent together with a change of a small key, its guard. Because
 * the write depends on the guard's revision, at most one of its copies can take effect, and the guard tells whether one
 * did. {@link WriteState} decides what to send, and {@link OnceWrite} sends it. The protocol note
 * {@code docs/protocol/exactly-once.md} has the requests, and explains why they are right.
 */
@NullMarked
package dev.pinwheel.etcd.internal.v3.once;

import org.jspecify.annotations.NullMarked;
