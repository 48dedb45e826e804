package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.failover.ConnectionLimits;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Holds the connection that takes the requests for each target of one engine, and replaces it (F19). Thread-safe. */
final class Connections {
    private static final int MOST_UNUSED = 100;

    private final Engine engine;
    private final Map<URI, Connection> current = new ConcurrentHashMap<>();
    private final AtomicLong generations = new AtomicLong();

    Connections(Engine engine) {
        this.engine = engine;
    }

    /** Returns the connection for the next request. */
    Connection to(URI target) {
        Connection known = current.get(target);
        if (known != null) {
            return known;
        }
        List<URI> used = engine.rings().current().all();
        if (current.size() > used.size() + MOST_UNUSED) { // Members and addresses come and go.
            current.keySet().retainAll(used);
        }
        ConnectionLimits limits = ConnectionLimits.first(engine.settings().responseTimeout());
        return current.computeIfAbsent(target, first -> new Connection(engine, first, generations.get(), limits));
    }

    /** Lets later requests take a new connection, unless they do already. Those on the old one go on. */
    void replace(Connection old) {
        if (engine.settings().hasRoutes() && isCurrent(old)) {
            current.replace(old.target(), old, old.next(generations.incrementAndGet()));
        }
    }

    /** Returns the targets of the ring to which this engine has sent requests. */
    List<URI> used() {
        return engine.rings().current().all().stream()
                .filter(current::containsKey)
                .toList();
    }

    boolean isCurrent(Connection connection) {
        return connection.equals(current.get(connection.target()));
    }
}
