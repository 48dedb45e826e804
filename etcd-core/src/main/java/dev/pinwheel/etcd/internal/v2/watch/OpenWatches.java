package dev.pinwheel.etcd.internal.v2.watch;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Dispatcher;
import dev.pinwheel.etcd.internal.engine.Timer;
import dev.pinwheel.etcd.internal.failover.EndpointRing;
import dev.pinwheel.etcd.internal.stream.BlockingWatcher;
import dev.pinwheel.etcd.internal.stream.EventPublisher;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import dev.pinwheel.etcd.v2.keys.Watcher;
import java.net.URI;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import java.util.random.RandomGenerator;

/** Opens the watches of a client, and ends them when the client is closed. Thread-safe. */
public final class OpenWatches implements AutoCloseable {
    private final Dispatcher dispatcher;
    private final Calls.Callbacks callbacks;
    private final RandomGenerator random;
    private final Set<PollingWatch> open = ConcurrentHashMap.newKeySet();
    private final StoreProgress progress;
    private final long began = System.nanoTime();

    private volatile boolean isClosed;

    /** Polls through a dispatcher. */
    public OpenWatches(Dispatcher dispatcher, Calls.Callbacks callbacks, RandomGenerator random) {
        this.dispatcher = dispatcher;
        this.callbacks = callbacks;
        this.random = random;
        this.progress =
                new StoreProgress(dispatcher.timer(), index -> open.forEach(watch -> watch.storeChanged(index)));
    }

    /**
     * Opens a watch whose events a thread waits for. A watch from now on begins with a read, which is one of the calls.
     */
    public Watcher watcher(WatchedKey key, WatchOptions options, Calls calls) {
        dispatcher.requireOpen();
        return new KeysWatcher(new BlockingWatcher<>("a change of " + key, WatchEvent::position, listener -> {
            PollingWatch watch = new PollingWatch(this, key, options, calls.onEngine(), listener);
            watch.startOnCaller();
            return watch;
        }));
    }

    /** A publisher that opens a watch for each subscriber. */
    public Flow.Publisher<WatchEvent> publisher(WatchedKey key, WatchOptions options, Calls calls) {
        return new EventPublisher<>(
                callbacks.executor(), listener -> new PollingWatch(this, key, options, calls.onEngine(), listener));
    }

    /** Adds a watch that begins. Ends it at once if the client is closed. */
    void add(PollingWatch watch) {
        open.add(watch);
        if (isClosed) {
            watch.clientClosed();
        }
    }

    void remove(PollingWatch watch) {
        open.remove(watch);
    }

    @Override
    public void close() {
        isClosed = true;
        open.forEach(PollingWatch::clientClosed);
    }

    boolean isClosed() {
        return isClosed;
    }

    Dispatcher dispatcher() {
        return dispatcher;
    }

    Timer timer() {
        return dispatcher.timer();
    }

    RandomGenerator random() {
        return random;
    }

    StoreProgress progress() {
        return progress;
    }

    EndpointRing ring() {
        return dispatcher.rings().current();
    }

    boolean isSuspect(URI endpoint) {
        return ring().suspects().contains(endpoint);
    }

    /** A clock that never goes back. */
    Duration now() {
        return Duration.ofNanos(System.nanoTime() - began);
    }
}
