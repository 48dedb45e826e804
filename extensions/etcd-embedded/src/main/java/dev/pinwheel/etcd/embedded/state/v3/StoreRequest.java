package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.version.EtcdVersion;

/**
 * A request to the store.
 *
 * @param <R> the result
 */
public sealed interface StoreRequest<R> permits TxnOperation, Compaction, Hash, LeaseGrant, LeaseRevocation, Snapshot {

    /** Refuses a request that is wrong whatever the store contains. */
    default void validate(EtcdVersion version) throws RequestException {}

    /** Returns whether a member answers this request from its own copy of the store, which may be old. */
    default boolean isSerializable() {
        return false;
    }

    /** Returns whether this request can change the store, so that the members have to agree on it. */
    default boolean isWrite() {
        return true;
    }

    /** Returns this request with the values that the server chooses, which must be the same on all members. */
    default StoreRequest<R> withChosenValues() {
        return this;
    }

    /** Applies a valid request. Does not change the store if it throws an exception. */
    R applyTo(Store store) throws RequestException;
}
