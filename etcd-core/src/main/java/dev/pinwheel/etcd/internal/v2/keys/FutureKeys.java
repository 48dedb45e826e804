package dev.pinwheel.etcd.internal.v2.keys;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.ViewText;
import dev.pinwheel.etcd.internal.v2.V2Names;
import dev.pinwheel.etcd.internal.v2.watch.OpenWatches;
import dev.pinwheel.etcd.v2.keys.AsyncKeysApi;
import dev.pinwheel.etcd.v2.keys.CreateInOrderOptions;
import dev.pinwheel.etcd.v2.keys.DeleteOptions;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/** The asynchronous API for keys. Thread-safe. */
public record FutureKeys(Calls calls, KeysOperations operations, OpenWatches watches) implements AsyncKeysApi {

    @Override
    public CompletableFuture<KeysResponse> get(String key, GetOptions options) {
        ApiCall<KeysResponse> get = operations.get(key, options);
        return calls.observeFuture(
                V2Names.KEYS_GET, get.request(), on -> on.start(operations.withGuestFallback(get, key)));
    }

    @Override
    public CompletableFuture<KeysResponse> set(String key, String value, SetOptions options) {
        return calls.observeFuture(V2Names.KEYS_SET, operations.set(key, value, options));
    }

    @Override
    public CompletableFuture<KeysResponse> delete(String key, DeleteOptions options) {
        return calls.observeFuture(V2Names.KEYS_DELETE, operations.delete(key, options));
    }

    @Override
    public CompletableFuture<KeysResponse> createInOrder(String dir, String value, CreateInOrderOptions options) {
        return calls.observeFuture(V2Names.KEYS_CREATE_IN_ORDER, operations.createInOrder(dir, value, options));
    }

    @Override
    public CompletableFuture<KeysResponse> removeTtl(String key) {
        return calls.observeFuture(
                V2Names.KEYS_REMOVE_TTL, "remove the TTL of " + key, on -> on.start(operations.removeTtl(key)));
    }

    @Override
    public Flow.Publisher<WatchEvent> watch(String key, WatchOptions options) {
        return watches.publisher(operations.watched(key, options), options, calls);
    }

    @Override
    public AsyncKeysApi namespace(String dir) {
        return new FutureKeys(calls, operations.below(dir), watches);
    }

    @Override
    public String toString() {
        return ViewText.of(AsyncKeysApi.class, calls, operations.space().namespace());
    }
}
