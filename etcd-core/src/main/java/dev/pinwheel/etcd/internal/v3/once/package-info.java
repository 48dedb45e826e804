/**
 * Exactly-once writes, which take effect once or not at all.
 *
 * <p>Each write runs in a transaction that checks the revision of a small key, its <i>guard</i>, and updates that key.
 * Retries can put several <i>copies</i> of the request in flight, but at most one can pass the check. The guard's
 * value, or <i>mark</i>, shows whether one did. A <i>fence</i> updates only the guard, which blocks any remaining
 * copies. A write is <i>settled</i> once the client knows its final outcome, or knows that it can never find out.
 *
 * <p>{@link WriteState} decides what to send, and {@link OnceWrite} sends it. See {@code docs/protocol/exactly-once.md}
 * for the requests and the correctness argument.
 */
@NullMarked
package dev.pinwheel.etcd.internal.v3.once;

import org.jspecify.annotations.NullMarked;
