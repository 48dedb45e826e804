package dev.pinwheel.etcd.transport.jdk;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.TransportConfig;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A transport's connection pools, one per destination. A pool is removed once it has no connections or queued requests,
 * so routes that are no longer used do not leak memory. Thread-safe.
 */
final class ConnectionPools {
    private final TransportConfig config;
    private final Map<Destination, ConnectionPool> pools = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    ConnectionPools(TransportConfig config) {
        this.config = config;
    }

    /** Returns the pool for a request. The pool may be discarded at any time, in which case call this method again. */
    ConnectionPool poolFor(HttpRequest request) {
        Destination destination = Destination.of(request);
        ConnectionPool known = pools.get(destination);
        if (known != null) {
            return known;
        }
        ConnectionPool added = pools.computeIfAbsent(
                destination,
                _ -> new ConnectionPool(
                        request.uri(), request.route(), config, empty -> pools.remove(destination, empty)));
        pools.forEach((other, pool) -> { // If two pools are added concurrently, at least one sees the other.
            if (destination.replaces(other)) {
                pool.retire();
            } else if (other.replaces(destination)) {
                added.retire();
            }
        });
        if (isClosed) { // A concurrent close() may have missed the new pool.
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
