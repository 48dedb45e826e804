package dev.pinwheel.etcd.v2.keys;

import java.time.Duration;

/**
 * Reads and writes keys.
 *
 * <p>A key is a path such as {@code "/config/flags"}. A node holds either a value or, as a directory, further nodes. A
 * missing slash at the beginning is added, and repeated slashes count as one.
 *
 * <p>Every method can throw an {@link dev.pinwheel.etcd.EtcdException}: a {@link KeysException} if etcd refuses, and
 * others if no endpoint can serve the call in time. Unusable arguments, such as a key with a segment {@code ..}, are an
 * {@link IllegalArgumentException}, thrown before anything is sent. Thread-safe.
 *
 * <p>By default, the client retries a write only if the write has certainly not been applied. If a member may have
 * received it, and no response comes, the call fails with the outcome {@code UNKNOWN}.
 */
public interface KeysApi {

    /** Returns the node at a key. For a directory, the result has its children. */
    default KeysResponse get(String key) {
        return get(key, GetOptions.none());
    }

    /** Returns the node at a key. */
    KeysResponse get(String key, GetOptions options);

    /** Writes a value, whether the key exists or not. Removes the time to live that the key may have had. */
    default KeysResponse set(String key, String value) {
        return set(key, value, SetOptions.none());
    }

    /**
     * Writes a value or a directory if the options' conditions hold.
     *
     * @param value empty for a directory and for a refresh
     */
    KeysResponse set(String key, String value, SetOptions options);

    /** Writes a value only if the key does not exist. Otherwise {@link KeysException#isNodeExists()} is true. */
    default KeysResponse create(String key, String value) {
        return set(key, value, SetOptions.prevExist(PrevExist.NO));
    }

    /** Writes a value only if the key exists. Otherwise {@link KeysException#isKeyNotFound()} is true. */
    default KeysResponse update(String key, String value) {
        return set(key, value, SetOptions.prevExist(PrevExist.YES));
    }

    /** Deletes a key. The response has the deleted node as {@code prevNode}. */
    default KeysResponse delete(String key) {
        return delete(key, DeleteOptions.none());
    }

    /** Deletes a key or a directory if the options' conditions hold. */
    KeysResponse delete(String key, DeleteOptions options);

    /**
     * Adds a value to a directory under a new key, which sorts after all earlier ones. Use it for queues. The response
     * has the key.
     */
    default KeysResponse createInOrder(String dir, String value) {
        return createInOrder(dir, value, CreateInOrderOptions.none());
    }

    /** Adds a value to a directory under a new key, which sorts after all earlier ones. */
    KeysResponse createInOrder(String dir, String value, CreateInOrderOptions options);

    /** Creates an empty directory. Fails if the key exists. */
    default KeysResponse makeDir(String dir) {
        return set(dir, "", SetOptions.dir().withPrevExist(PrevExist.NO));
    }

    /** Renews the time to live of a key. The value stays as it is, and watches see no change. */
    default KeysResponse refresh(String key, Duration ttl) {
        return set(key, "", SetOptions.refresh(ttl));
    }

    /**
     * Removes the time to live of a key, so that it no longer expires. Reads the key and writes it again with the same
     * value; retries if another client has changed the key meanwhile.
     */
    KeysResponse removeTtl(String key);

    /** Watches a key from now on. See {@link #watcher(String, WatchOptions)}. */
    default Watcher watcher(String key) {
        return watcher(key, WatchOptions.none());
    }

    /**
     * Watches a key, or everything below a directory. The watcher delivers every change once and in order, whatever
     * endpoints fail, or reports which changes may be missing.
     *
     * <pre>{@code
     * try (Watcher watcher = keys.watcher("/services", WatchOptions.recursive())) {
     *     for (WatchEvent event : watcher) {
     *         …
     *     }
     * }
     * }</pre>
     *
     * <p>Returns when the start of the watch is fixed: every later change will be delivered. The key need not exist
     * yet.
     */
    Watcher watcher(String key, WatchOptions options);

    /**
     * Returns a view in which {@code dir} is the root: it adds the directory to every key and removes it from results.
     */
    KeysApi namespace(String dir);
}
