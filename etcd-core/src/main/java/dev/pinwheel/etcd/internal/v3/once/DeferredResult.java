package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.v3.kv.Txn;

/** What the caller of a write gets. */
@FunctionalInterface
interface DeferredResult {

    /**
     * Returns the result.
     *
     * @throws EtcdException if there is none. Its stack trace is that of the caller
     */
    Txn.Result result();
}
