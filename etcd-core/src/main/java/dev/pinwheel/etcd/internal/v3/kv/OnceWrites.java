package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;

/** Applies transactions exactly once, or not at all. Thread-safe. */
public interface OnceWrites {

    /**
     * Returns how to apply a transaction.
     *
     * @param view has the namespace and the lock
     * @param subject what messages call the transaction, by its {@code toString}
     * @param grants grants the leases that the transaction needs. The write has its place in the order meanwhile
     * @throws IllegalArgumentException if the transaction has too many operations
     */
    Steps<Txn.Result> commit(KvOperations view, Txn txn, Object subject, Steps<?> grants);

    /**
     * Returns how to write a key, together with others if several puts wait.
     *
     * @param grants see {@link #commit}
     */
    Steps<Txn.Result> join(KvOperations view, Put put, Steps<?> grants);
}
