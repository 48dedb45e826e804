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
 * Delivers every change in a range, once and in order. See
 * {@link dev.pinwheel.etcd.v3.kv.Kv#watch(dev.pinwheel.etcd.v3.kv.KeyRange)} for the limits of this guarantee.
 *
 * <pre>{@code
 * try (Watcher watcher = etcd.kv().watch(KeyRange.prefix("services/"))) {
 *     for (WatchEvent event : watcher) {
 *         …
 *     }
 * }
 * }</pre>
 *
 * <p>Endpoint failures do not end a watch: it resumes on another endpoint, or waits until one is available. A watch
 * ends with:
 *
 * <ul>
 *   <li>a {@link WatchGapException} if changes were lost, unless {@link WatchOptions#snapshotAfterGap} was asked for;
 *   <li>a {@link RefusedException} if etcd rejects it, for example because the permission to read the range was
 *       revoked;
 *   <li>an {@link InvalidResponseException} if responses repeatedly come from something other than etcd;
 *   <li>a {@link CallCancelledException} with a cause if the client itself fails, for example by running out of memory;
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
 * <p>Each change must fit within the client's {@link dev.pinwheel.etcd.ClientBuilder#bodyLimit}, including the previous
 * value if you use {@link WatchOptions#withPrevious}. A larger change ends the watch with an
 * {@link InvalidResponseException} that names the limit. Watches that do not cover that key continue. If a proxy has a
 * lower gRPC message limit, the watch ends with the proxy's error, and the other watches reconnect.
 *
 * <p>Behind {@code etcd grpc-proxy}, which can drop changes, a watch ends with an {@link InvalidResponseException}.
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
     * Waits for the next event, with a timeout. Returns empty if none arrives in time. A timeout does not lose events.
     *
     * @throws EtcdException as {@link #next()} does
     * @throws IllegalArgumentException if the time is negative
     * @throws IllegalStateException if the watcher is closed
     */
    Optional<WatchEvent> next(Duration atMost);

    /**
     * Returns the position from which to resume this watch. It normally advances even if the range does not change.
     * With {@link WatchOptions#fromSnapshot()}, it is revision 0 until you have received the first snapshot.
     *
     * <p>On etcd releases before 3.4.25 and 3.5.8, whose progress notifications are unreliable, the position does not
     * advance while the range is idle.
     */
    WatchPosition position();

    /**
     * Returns an iterator that delegates to {@link #next()}. Its {@code hasNext()} blocks until an event arrives or
     * {@code next()} would throw, and returns false only if the watcher is closed.
     */
    @Override
    Iterator<WatchEvent> iterator();

    /** Ends the watch. Any thread may call this. */
    @Override
    void close();
}
