package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.v3.kv.KeyValue;

/** The result of a {@link PendingUpdate}. Only the first write of an exclusive key can be {@code Blocked}. */
sealed interface UpdateResult {
    /** The key has the caller's value. */
    record Written() implements UpdateResult {}

    /**
     * The key exists, but the claim does not hold it: someone else has written it, or the claim's lease is lost.
     *
     * @param entry the key as it was at {@code position}
     * @param outcome {@code UNKNOWN} if this attempt may have created the key, or may still create it
     */
    record Blocked(KeyValue entry, WatchPosition position, Outcome outcome) implements UpdateResult {}
}
