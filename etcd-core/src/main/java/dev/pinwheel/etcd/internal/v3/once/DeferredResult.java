package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.v3.kv.Txn;

/** The result or failure of a write. It is evaluated late, so that an exception gets the caller's stack trace. */
@FunctionalInterface
interface DeferredResult {

    /**
     * Returns the result.
     *
     * @throws EtcdException if the write has failed, or its result is unknown
     */
    Txn.Result result();
}
