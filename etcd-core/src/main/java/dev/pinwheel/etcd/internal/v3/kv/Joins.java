package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Put;
import java.util.Optional;

/** Lets calls that wait at the same time share a transaction. Thread-safe. */
public interface Joins {

    /** Returns how to read. A range gets a request of its own. */
    Steps<Get.Result> get(KvOperations view, Get get);

    /**
     * Returns how to write a key with one attempt.
     *
     * @param grants grants the lease that the put needs. The put has its place among those of its key meanwhile
     */
    Steps<Put.Result> put(KvOperations view, Put put, Optional<Steps<?>> grants);
}
