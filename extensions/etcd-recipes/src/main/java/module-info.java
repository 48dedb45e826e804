/** Reentrant locks, read-write locks, semaphores, shards and sequences for the v3 API. */
module dev.pinwheel.etcd.recipes {
    requires transitive dev.pinwheel.etcd.api;

    exports dev.pinwheel.etcd.recipes;
}
