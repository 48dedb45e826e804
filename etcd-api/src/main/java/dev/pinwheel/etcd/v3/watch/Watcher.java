package dev.pinwheel.etcd.v3.watch;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.WatchPosition;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;

/**
 * Delivers every change of a range, once and in order.
 * {@link dev.pinwheel.etcd.v3.kv.Kv#watch(dev.pinwheel.etcd.v3.kv.KeyRange)} names the limits.
 *
 * <pre>{@code
 * try (Watcher watcher = etcd.kv().watch(KeyRange.prefix("services/"))) {
 *     for (WatchEvent event : watcher) {
 *         …
 *     }
 * }
 * }</pre>
 *
 * <p>Failing endpoints do not end a watch: it continues at others, and waits while there is none. A watch ends with
 *
 * <ul>
 *   <li>a {@link WatchGapException} if changes were lost, unless {@link WatchOptions#snapshotAfterGap} was asked for;
 *   <li>a {@link RefusedException} if etcd refuses it, for example because the permission to read the range was
 *       revoked;
 *   <li>an {@link InvalidResponseException} if what responds again and again is not etcd;
 *   <li>a {@link CallCancelledException} with a cause if the client itself fails, for example without memory;
 *   <li>{@link #close()}.
 * </ul>
 *
 * <p>A slow consumer delays only its own watch, or other watches that have been slow. Unread events take up to about 16
 * MiB for each watch, and 64 MiB for all watches together. Beyond that, the client pauses the watch until its consumer
 * catches up. If the consumer is so slow that the cluster compacts changes that it has not seen, there is a gap.
 *
 * <p>If the application drops its last reference to a watcher, the client closes the watcher, and logs where it was
 * opened.
 *
 * <p>A change must fit the client's {@link dev.pinwheel.etcd.ClientBuilder#bodyLimit}. With
 * {@link WatchOptions#withPrevious}, the previous value counts, too. A longer change ends the watch with an
 * {@link InvalidResponseException} that names the limit, and watches that do not include that key continue. If a proxy
 * has a lower limit for gRPC messages, the watch ends with the proxy's refusal, and the other watches reconnect.
 *
 * <p>Not thread-safe, except for {@link #close()}.
 */
public interface Watcher extends Iterable<WatchEvent>, AutoCloseable {

    /**
     * Waits for the next event.
     *
     * @throws EtcdException if the watch has ended. A {@link CallCancelledException} without a cause means that the
     *     thread was interrupted (its interrupt flag stays set), or that the watcher or client was closed. After an
     *     interrupt the watch continues, and the next call loses nothing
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
     * Returns how far the watch has come. The position also advances while the range does not change. That of a watch
     * {@link WatchOptions#fromSnapshot()} is revision 0 until its first snapshot was taken.
     */
    WatchPosition position();

    /** Returns an iterator whose {@code next()} is {@link #next()}. It has a next event until the watcher is closed. */
    @Override
    Iterator<WatchEvent> iterator();

    /** Ends the watch. Any thread may call this. */
    @Override
    void close();
}
