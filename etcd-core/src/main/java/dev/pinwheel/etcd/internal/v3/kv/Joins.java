package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Put;
import java.util.Optional;

/** Batches concurrent calls into shared transactions. Thread-safe. */
public interface Joins {

    /**
     * Returns the steps for a get. Only single-key gets are batched.
     *
     * @param isJoined whether the caller has asked for batching. If not, the get is batched only where that is as safe
     *     as a request of its own
     */
    Steps<Get.Result> get(KvOperations view, Get get, boolean isJoined);

    /**
     * Returns the steps for a plain put, which is not retried if it may have been applied.
     *
     * @param grants grants the put's lease. While it waits for the grant, the put keeps its place among the puts to the
     *     same key
     */
    Steps<Put.Result> put(KvOperations view, Put put, Optional<Steps<?>> grants);
}
