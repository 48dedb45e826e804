/** Reentrant locks, read-write locks, semaphores, shards and sequences for the v3 API. */
module dev.pinwheel.etcd.recipes {
    requires transitive dev.pinwheel.etcd.api;
    requires dev.pinwheel.etcd.support;

    exports dev.pinwheel.etcd.recipes;
}
