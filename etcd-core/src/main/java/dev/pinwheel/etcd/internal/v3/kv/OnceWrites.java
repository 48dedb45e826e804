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
     * @throws IllegalArgumentException if the transaction has too many operations
     */
    Steps<Txn.Result> commit(KvOperations view, Txn txn, Object subject);

    /**
     * Returns how to write a key, together with others if several puts wait.
     *
     * @param put must not return the previous entry
     */
    Steps<Txn.Result> join(KvOperations view, Put put);
}
