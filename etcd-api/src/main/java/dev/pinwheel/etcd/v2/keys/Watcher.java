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
 * Delivers every change of a key, or of everything below a directory, once and in order.
 *
 * <pre>{@code
 * try (Watcher watcher = keys.watcher("/services", WatchOptions.recursive())) {
 *     for (WatchEvent event : watcher) {
 *         …
 *     }
 * }
 * }</pre>
 *
 * <p>Failing endpoints do not end a watch: it continues at others, and waits while there is none. A watch ends with
 *
 * <ul>
 *   <li>a {@link WatchGapException} if changes may be missing, unless {@link OnGap#RESYNC} was asked for;
 *   <li>a {@link KeysException} if etcd refuses it, for example because the permission to read the key was revoked;
 *   <li>an {@link InvalidResponseException} if what responds again and again is not etcd;
 *   <li>{@link #close()}.
 * </ul>
 *
 * <p>A watch leaves a stopped member within about two seconds, and a member that is cut off from the cluster within
 * about four seconds.
 *
 * <p>etcd remembers only the last 1,000 changes, counted over all keys. A watch that needs an older change has a gap,
 * unless it watches a single key that is not a directory and has not changed. The cause can be an old stored position,
 * a sudden burst of changes, or a slow consumer, which delays only its own watch.
 *
 * <p>Not thread-safe, except for {@link #close()}.
 *
 * <h2>What a watch costs</h2>
 *
 * <p>Each watch keeps one long poll open: a request that etcd answers when a change happens. The client replaces a poll
 * after almost a minute if the store is quiet, and after two seconds if the store has 100 changes a second.
 *
 * <p>To notice a burst of changes in time, one watch of each client briefly opens a second poll, which shows the
 * store's index. The client does so if no response has shown the index for a while: up to ten seconds on a quiet store,
 * and less on a busy one. In your limit for open files, allow two files for each watch.
 *
 * <p>Thousands of watches can delay the probes with which the client checks a member. The client does not count a
 * member as failed for that reason, as long as the member answers other requests.
 *
 * <h2>Proxies and rare losses</h2>
 *
 * <p>When a member itself leaves polls unanswered, the client concludes that the watched keys have not changed. It
 * cannot conclude that if a poll was redirected, or went through a proxy that adds a {@code Via} header. There, a watch
 * of a quiet directory gets a gap after 1,000 changes of other keys. The same holds behind a proxy that holds back the
 * response until a change comes, as {@code etcd --proxy on} does, and nginx unless it has {@code proxy_buffering off}.
 *
 * <p>In four rare cases, a watch can lose a change without reporting a gap:
 *
 * <ul>
 *   <li>A proxy ends polls by itself with a complete response, and adds no {@code Via} header. The client takes that
 *       response for the member's statement that nothing has changed.
 *   <li>The cluster was restored from a backup and has kept its id. If it passes the watch's index before the watch
 *       polls again, the watch cannot tell that the history is different.
 *   <li>A follower of etcd 3.4.23 has caught up from a snapshot. That damages its history of changes, until it restarts
 *       or 1,000 more changes have happened. The watch leaves such a member only if an event shows the damage.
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
     * Waits for the next event for a limited time. Returns an empty result if none arrives; nothing is lost by that.
     *
     * @throws EtcdException as {@link #next()} does
     * @throws IllegalArgumentException if the time is negative
     * @throws IllegalStateException if the watcher is closed
     */
    Optional<WatchEvent> next(Duration atMost);

    /**
     * Returns how far the watch has come. The position also advances while the watched keys do not change. It then
     * follows the store's index, two or three minutes behind.
     */
    WatchPosition position();

    /** Returns an iterator whose {@code next()} is {@link #next()}. It has a next event until the watcher is closed. */
    @Override
    Iterator<WatchEvent> iterator();

    /** Ends the watch and its request. Any thread may call this. */
    @Override
    void close();
}
