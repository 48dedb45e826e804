package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.version.EtcdVersion;

/**
 * A request to the store.
 *
 * @param <R> the result
 */
public sealed interface StoreRequest<R> permits TxnOperation, Compaction, Hash, LeaseGrant, LeaseRevocation, Snapshot {

    /** Rejects a request that is invalid regardless of the store's contents. */
    default void validate(EtcdVersion version) throws RequestException {}

    /** Returns whether a member serves this request from its local copy of the store, which may be stale. */
    default boolean isSerializable() {
        return false;
    }

    /** Returns whether this request can change the store and must therefore be replicated. */
    default boolean isWrite() {
        return true;
    }

    /**
     * Returns this request with server-chosen values, such as a lease ID, filled in. This happens before replication,
     * so that all members use the same values.
     */
    default StoreRequest<R> withChosenValues() {
        return this;
    }

    /** Applies a valid request. Does not change the store if it throws an exception. */
    R applyTo(Store store) throws RequestException;
}
