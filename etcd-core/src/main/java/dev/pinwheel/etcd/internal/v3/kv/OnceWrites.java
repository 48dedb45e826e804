package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;

/** Applies transactions exactly once, or not at all. Thread-safe. */
public interface OnceWrites {

    /**
     * Returns the steps that commit a transaction exactly once.
     *
     * @param view supplies the namespace and the guarding locks
     * @param subject an object whose {@code toString} describes the transaction in messages
     * @param grants grants the transaction's leases. The write keeps its place in the write order while it waits
     * @throws IllegalArgumentException if the transaction has too many operations
     */
    Steps<Txn.Result> commit(KvOperations view, Txn txn, Object subject, Steps<?> grants);

    /**
     * Returns the steps for a put that may share a transaction with other waiting puts.
     *
     * @param grants see {@link #commit}
     */
    Steps<Txn.Result> join(KvOperations view, Put put, Steps<?> grants);
}
