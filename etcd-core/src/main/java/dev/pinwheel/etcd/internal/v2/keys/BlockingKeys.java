package dev.pinwheel.etcd.internal.v2.keys;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.ViewText;
import dev.pinwheel.etcd.internal.v2.V2Names;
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
        ApiCall<KeysResponse> get = operations.get(key, options);
        return calls.observe(V2Names.KEYS_GET, get.request(), on -> on.await(operations.withGuestFallback(get, key)));
    }

    @Override
    public KeysResponse set(String key, String value, SetOptions options) {
        return calls.observe(V2Names.KEYS_SET, operations.set(key, value, options));
    }

    @Override
    public KeysResponse delete(String key, DeleteOptions options) {
        return calls.observe(V2Names.KEYS_DELETE, operations.delete(key, options));
    }

    @Override
    public KeysResponse createInOrder(String dir, String value, CreateInOrderOptions options) {
        return calls.observe(V2Names.KEYS_CREATE_IN_ORDER, operations.createInOrder(dir, value, options));
    }

    @Override
    public KeysResponse removeTtl(String key) {
        return calls.observe(
                V2Names.KEYS_REMOVE_TTL, "remove the TTL of " + key, on -> on.await(operations.removeTtl(key)));
    }

    @Override
    public Watcher watcher(String key, WatchOptions options) {
        return watches.watcher(operations.watched(key, options), options, calls);
    }

    @Override
    public KeysApi namespace(String dir) {
        return new BlockingKeys(calls, operations.below(dir), watches);
    }

    @Override
    public String toString() {
        return ViewText.of(KeysApi.class, calls, operations.space().namespace());
    }
}
