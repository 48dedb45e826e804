package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.failover.ConnectionStats;
import dev.pinwheel.etcd.internal.failover.RingHolder;
import dev.pinwheel.etcd.internal.runtime.Caller;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Holds the connection that takes the requests for each target of one engine, and replaces it (F19). Thread-safe. */
public final class Connections {
    private static final int MAX_UNUSED = 100;

    private final Transport transport;
    private final Settings settings;
    private final RingHolder ringHolder;
    private final ClientRuntime runtime;
    private final Map<URI, Connection> current = new ConcurrentHashMap<>();
    private final AtomicLong generations = new AtomicLong();

    Connections(Transport transport, Settings settings, RingHolder ringHolder) {
        this.transport = transport;
        this.settings = settings;
        this.ringHolder = ringHolder;
        this.runtime = settings.runtime();
    }

    /** Returns the connection for the next request. */
    public Connection to(URI target) {
        Connection known = current.get(target);
        if (known != null) {
            return known;
        }
        List<URI> used = ringHolder.current().all();
        if (current.size() > used.size() + MAX_UNUSED) { // Members and addresses come and go.
            current.keySet().retainAll(used);
        }
        return current.computeIfAbsent(
                target,
                absent -> new Connection(this, target, generations.get(), new ConnectionStats(runtime.nanoTime())));
    }

    /**
     * Runs an exchange on the thread that waits for it, if that is free, or else on the threads of the transport.
     *
     * @param onInternalError gets what the transport throws, although it must not
     */
    void execute(
            HttpRequest request,
            ResponseListener listener,
            Optional<Caller> caller,
            Consumer<Throwable> onInternalError) {
        if (caller.isPresent()
                && caller.get()
                        .accepts(() ->
                                Futures.guard(() -> transport.executeOnCaller(request, listener), onInternalError))) {
            return;
        }
        boolean isInterrupted = Thread.interrupted(); // Or else some HTTP stacks refuse to connect.
        Futures.guard(() -> transport.execute(request, listener), onInternalError);
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Lets later requests take a new connection, unless they do already. Those on the old one go on. */
    public void replace(Connection old) {
        if (settings.hasRoutes() && isCurrent(old)) {
            ConnectionStats next = old.stats().next(runtime.nanoTime());
            long generation = generations.incrementAndGet();
            current.replace(old.target(), old, new Connection(this, old.target(), generation, next));
        }
    }

    /** Lets later requests to a target take a new connection. */
    public void replace(URI target) {
        replace(to(target));
    }

    /** Returns the targets of the ring to which this engine has sent requests. */
    public List<URI> used() {
        return ringHolder.current().all().stream().filter(current::containsKey).toList();
    }

    boolean isCurrent(Connection connection) {
        return connection.equals(current.get(connection.target()));
    }
}
