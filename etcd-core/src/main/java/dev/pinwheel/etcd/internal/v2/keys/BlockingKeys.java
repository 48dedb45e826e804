package dev.pinwheel.etcd.internal.v2.keys;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.v2.watch.OpenWatches;
import dev.pinwheel.etcd.v2.keys.CreateInOrderOptions;
import dev.pinwheel.etcd.v2.keys.DeleteOptions;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import dev.pinwheel.etcd.v2.keys.Watcher;

/** The blocking API for keys. Thread-safe. */
public record BlockingKeys(Calls calls, KeysOperations operations, OpenWatches watches) implements KeysApi {

    @Override
    public KeysResponse get(String key, GetOptions options) {
        return calls.observe("keys.get", operations.get(key, options));
    }

    @Override
    public KeysResponse set(String key, String value, SetOptions options) {
        return calls.observe("keys.set", operations.set(key, value, options));
    }

    @Override
    public KeysResponse delete(String key, DeleteOptions options) {
        return calls.observe("keys.delete", operations.delete(key, options));
    }

    @Override
    public KeysResponse createInOrder(String dir, String value, CreateInOrderOptions options) {
        return calls.observe("keys.createInOrder", operations.createInOrder(dir, value, options));
    }

    @Override
    public KeysResponse removeTtl(String key) {
        return calls.observe("keys.removeTtl", "remove the TTL of " + key, on -> on.await(operations.removeTtl(key)));
    }

    @Override
    public Watcher watcher(String key, WatchOptions options) {
        return watches.watcher(operations.watched(key, options), options, calls);
    }

    @Override
    public KeysApi namespace(String dir) {
        return new BlockingKeys(calls, operations.below(dir), watches);
    }
}
