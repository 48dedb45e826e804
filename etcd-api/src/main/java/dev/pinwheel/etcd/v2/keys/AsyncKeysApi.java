package dev.pinwheel.etcd.v2.keys;

import dev.pinwheel.etcd.CheckReturnValue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/**
 * {@link KeysApi} with futures.
 *
 * <pre>{@code
 * CompletableFuture<String> value = etcd.async().keys().get("/foo").thenApply(got -> got.node().value());
 * value.cancel(true); // aborts the request too
 * }</pre>
 *
 * <p>A future fails with the {@link dev.pinwheel.etcd.EtcdException} that the corresponding {@link KeysApi} method
 * throws; {@code join} and dependent futures wrap it in a {@link java.util.concurrent.CompletionException}. The methods
 * themselves throw immediately if an argument is invalid or the client is closed.
 *
 * <p>Cancelling a future, or one derived from it, aborts the request, but etcd may have applied the write. Only a
 * {@link CompletableFuture#copy copy} protects the request. Futures complete on the executor that
 * {@link dev.pinwheel.etcd.ClientBuilder#callbackExecutor} sets. Thread-safe.
 */
public interface AsyncKeysApi {

    /** See {@link KeysApi#get}. */
    default CompletableFuture<KeysResponse> get(String key) {
        return get(key, GetOptions.none());
    }

    /** See {@link KeysApi#get}. */
    CompletableFuture<KeysResponse> get(String key, GetOptions options);

    /** See {@link KeysApi#set}. */
    default CompletableFuture<KeysResponse> set(String key, String value) {
        return set(key, value, SetOptions.none());
    }

    /** See {@link KeysApi#set}. */
    CompletableFuture<KeysResponse> set(String key, String value, SetOptions options);

    /** See {@link KeysApi#create}. */
    default CompletableFuture<KeysResponse> create(String key, String value) {
        return set(key, value, SetOptions.prevExist(PrevExist.NO));
    }

    /** See {@link KeysApi#update}. */
    default CompletableFuture<KeysResponse> update(String key, String value) {
        return set(key, value, SetOptions.prevExist(PrevExist.YES));
    }

    /** See {@link KeysApi#delete}. */
    default CompletableFuture<KeysResponse> delete(String key) {
        return delete(key, DeleteOptions.none());
    }

    /** See {@link KeysApi#delete}. */
    CompletableFuture<KeysResponse> delete(String key, DeleteOptions options);

    /** See {@link KeysApi#createInOrder}. */
    default CompletableFuture<KeysResponse> createInOrder(String dir, String value) {
        return createInOrder(dir, value, CreateInOrderOptions.none());
    }

    /** See {@link KeysApi#createInOrder}. */
    CompletableFuture<KeysResponse> createInOrder(String dir, String value, CreateInOrderOptions options);

    /** See {@link KeysApi#makeDir}. */
    default CompletableFuture<KeysResponse> makeDir(String dir) {
        return set(dir, "", SetOptions.dir().withPrevExist(PrevExist.NO));
    }

    /** See {@link KeysApi#refresh}. */
    default CompletableFuture<KeysResponse> refresh(String key, Duration ttl) {
        return set(key, "", SetOptions.refresh(ttl));
    }

    /** See {@link KeysApi#removeTtl}. */
    CompletableFuture<KeysResponse> removeTtl(String key);

    /** Publishes every later change of the key. See {@link #watch(String, WatchOptions)}. */
    default Flow.Publisher<WatchEvent> watch(String key) {
        return watch(key, WatchOptions.none());
    }

    /**
     * Publishes every change of a key, once and in order, as {@link KeysApi#watcher} delivers them. Each subscriber has
     * its own watch, which ends when it cancels its subscription.
     *
     * <p>Without a start position, the watch first reads the current index in the background. Writes that this client
     * starts after {@code subscribe} has returned wait for that read, so the watch never misses them. The read can take
     * seconds if a connection is dead.
     *
     * <p><b>The watch can miss another client's write</b> that happens after {@code subscribe} but before that read. To
     * avoid both this and the delay, read the key first, and pass {@link KeysResponse#index()} to
     * {@link WatchOptions#after}.
     */
    Flow.Publisher<WatchEvent> watch(String key, WatchOptions options);

    /** See {@link KeysApi#namespace}. */
    @CheckReturnValue
    AsyncKeysApi namespace(String dir);
}
