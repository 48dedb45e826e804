package dev.pinwheel.etcd.v2.keys;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.WatchPosition;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;

/**
 * Delivers every change to a key, or to anything under a directory, once and in order.
 *
 * <pre>{@code
 * try (Watcher watcher = keys.watcher("/services", WatchOptions.recursive())) {
 *     for (WatchEvent event : watcher) {
 *         …
 *     }
 * }
 * }</pre>
 *
 * <p>Endpoint failures do not end a watch. It resumes on another endpoint, or waits until one is available. A watch
 * ends with:
 *
 * <ul>
 *   <li>a {@link WatchGapException} if changes may be missing, unless its {@link OnGap} option is set to resync;
 *   <li>a {@link KeysException} if etcd rejects it, for example because the permission to read the key was revoked;
 *   <li>an {@link InvalidResponseException} if it repeatedly receives responses that are not valid etcd responses;
 *   <li>{@link #close()}.
 * </ul>
 *
 * <p>A watch fails over from a hung member within about two seconds, and from a partitioned member within about four
 * seconds.
 *
 * <p>etcd keeps only the last 1,000 changes across all keys. A watch that needs an older change reports a gap, unless
 * it watches a single key that is not a directory and has not changed. Typical causes are an old stored position, a
 * sudden burst of changes, or a slow consumer. A slow consumer delays only its own watch.
 *
 * <p>If an event or a resync's snapshot exceeds {@code bodyLimit}, the watch logs one warning and keeps retrying. It
 * delivers nothing until that change has left etcd's history, or the tree fits. An event contains both the old and the
 * new value.
 *
 * <p>Not thread-safe, except for {@link #close()}.
 *
 * <h2>What a watch costs</h2>
 *
 * <p>Each watch keeps one long poll open, which is a request that etcd responds to when a change happens. The client
 * replaces a poll after just under a minute if the store is quiet, and after about two seconds at 100 changes per
 * second.
 *
 * <p>To detect a burst of changes in time, one watch per client briefly opens a second poll to read the store's index.
 * This happens when no response has reported the index for a while: up to ten seconds on a quiet store, and less on a
 * busy one. Allow two file descriptors per watch in your open-file limit.
 *
 * <p>Thousands of watches can delay the client's health probes. The client does not treat a member as failed because of
 * that, as long as the member responds to other requests.
 *
 * <h2>Proxies and rare losses</h2>
 *
 * <p>If polls sent directly to a member return no event, the client concludes that the watched keys have not changed.
 * It cannot conclude that if a poll was redirected, or passed through a proxy that adds a {@code Via} header. In those
 * cases, a watch on a quiet directory reports a gap after 1,000 changes to other keys. The same applies behind a proxy
 * that buffers the response until a change arrives, such as {@code etcd --proxy on}, or nginx without
 * {@code proxy_buffering off}. With password authentication, a buffering load balancer also makes watches much slower
 * to leave a stopped member.
 *
 * <p>In four rare cases, a watch can lose a change without reporting a gap:
 *
 * <ul>
 *   <li>A proxy ends a poll with a complete response of its own, without a {@code Via} header. The client mistakes that
 *       for the member's confirmation that nothing has changed.
 *   <li>The cluster was restored from a backup and has kept its id. If it passes the watch's index before the watch
 *       polls again, the watch cannot tell that the history is different.
 *   <li>An etcd 3.4 or 3.5 follower has caught up from a snapshot. That corrupts its event history until it restarts or
 *       1,000 more changes have happened. The watch switches to another member only if an event reveals the corruption.
 *   <li>The network delays the change twice. Two polls in a row, on different connections, each receive the change only
 *       after the client has stopped waiting for that poll.
 * </ul>
 */
public interface Watcher extends Iterable<WatchEvent>, AutoCloseable {

    /**
     * Waits for the next event.
     *
     * @throws EtcdException if the watch has ended. A {@link CallCancelledException} means that the thread was
     *     interrupted (its interrupt flag stays set), or that the watcher or client was closed. After an interrupt the
     *     watch continues, and the next call loses nothing
     * @throws IllegalStateException if the watcher is closed
     */
    WatchEvent next();

    /**
     * Waits up to {@code atMost} for the next event, and returns empty if none arrives. Timing out does not lose any
     * events.
     *
     * @throws EtcdException as {@link #next()} does
     * @throws IllegalArgumentException if the time is negative
     * @throws IllegalStateException if the watcher is closed
     */
    Optional<WatchEvent> next(Duration atMost);

    /**
     * Returns the watch's current position. The position advances even while the watched keys do not change, trailing
     * the store's index by two to three minutes.
     */
    WatchPosition position();

    /**
     * Returns a blocking iterator over the events. Its {@code hasNext()} waits for an event, and returns false once the
     * watcher is closed. Its {@code next()} calls {@link #next()}, and therefore throws if the watch has failed.
     */
    @Override
    Iterator<WatchEvent> iterator();

    /** Ends the watch and its request. Any thread may call this. */
    @Override
    void close();
}
