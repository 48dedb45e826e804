package dev.pinwheel.etcd.transport.jdk;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.TransportConfig;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The pools of a transport, one for each destination that has connections or waiting requests. So old generations and
 * addresses leave nothing behind. Thread-safe.
 */
final class ConnectionPools {
    private final TransportConfig config;
    private final Map<Destination, ConnectionPool> pools = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    ConnectionPools(TransportConfig config) {
        this.config = config;
    }

    /** Returns the pool for a request. The pool may be discarded at any time; then ask again. */
    ConnectionPool poolFor(HttpRequest request) {
        Destination destination = Destination.of(request);
        ConnectionPool known = pools.get(destination);
        if (known != null) {
            return known;
        }
        ConnectionPool added = pools.computeIfAbsent(
                destination,
                unknown -> new ConnectionPool(
                        request.uri(), request.route(), config, empty -> pools.remove(destination, empty)));
        pools.forEach((other, pool) -> { // Of two pools that are added at once, at least one sees the other.
            if (destination.replaces(other)) {
                pool.retire();
            } else if (other.replaces(destination)) {
                added.retire();
            }
        });
        if (isClosed) { // Then close() may have missed it.
            added.close();
        }
        return added;
    }

    int size() {
        return pools.size();
    }

    void close() {
        isClosed = true;
        pools.values().forEach(ConnectionPool::close);
    }
}
