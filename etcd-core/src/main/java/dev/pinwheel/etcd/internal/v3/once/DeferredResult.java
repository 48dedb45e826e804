package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.v3.kv.Txn;

/**
 * The result or failure of a write. The exception is created or thrown only in {@link #result()}, so that it gets the
 * caller's stack trace.
 */
@FunctionalInterface
interface DeferredResult {

    /**
     * Returns the result.
     *
     * @throws EtcdException if the write has failed, or its result is unknown
     */
    Txn.Result result();
}
