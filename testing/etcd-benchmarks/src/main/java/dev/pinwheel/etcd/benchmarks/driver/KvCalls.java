package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.recipes.EtcdReadWriteLock;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The v3 calls that {@link KvLoad} measures. */
record KvCalls(EtcdClient client, Kv kv, AsyncKv async, Kv once, Kv joined, List<Lease> leases)
        implements WatchLoad.Client, AutoCloseable {

    static KvCalls connect(ClientSetup setup, Variant variant) {
        EtcdClient client = setup.connect(Options.nameOf(variant));
        return new KvCalls(
                client,
                setup.isJoined() ? client.kv().joined() : client.kv(),
                setup.isJoined() ? client.async().kv().joined() : client.async().kv(),
                client.kv().exactlyOnce(),
                client.kv().exactlyOnce().joined(),
                new ArrayList<>());
    }

    /** Performs the read and returns the number of keys found. */
    int get(Get get) {
        return kv.get(get).entries().size();
    }

    @Override
    public void put(String key, String value) {
        kv.put(key, value);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The watch runs until the client closes.
    public void watch(String key, Runnable whenEvent) {
        // Read the start position now. fromNow() would read it in the background, and could miss the next put.
        WatchOptions fromHere = WatchOptions.from(client.kv().get(Get.key(key)).position());
        client.async().kv().watch(KeyRange.key(key), fromHere, _ -> whenEvent.run());
    }

    @Override
    public void putLeased(String key, String value, Duration ttl) {
        Lease lease = client.leases().grant(ttl);
        leases.add(lease); // Keep a reference, so that the client doesn't report the lease as leaked.
        client.kv().put(Put.of(key, value).withLease(lease));
    }

    /** Performs an exactly-once put. */
    void putOnce(String key, String value) {
        once.put(key, value);
    }

    /** Performs an exactly-once put that may be batched into one transaction with other threads' puts. */
    void putJoined(String key, String value) {
        joined.put(key, value);
    }

    void snapshot(Path file) {
        client.maintenance().snapshot(file);
    }

    Lock lock(String name) {
        return client.locks().acquire(name);
    }

    Lock readWriteLock(String name, boolean isWriter) {
        EtcdReadWriteLock lock = Recipes.of(client).readWriteLock(name);
        return isWriter ? lock.acquireWrite() : lock.acquireRead();
    }

    @Override
    public void close() {
        client.close();
    }
}
