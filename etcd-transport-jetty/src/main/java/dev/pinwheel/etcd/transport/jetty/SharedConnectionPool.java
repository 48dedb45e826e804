package dev.pinwheel.etcd.transport.jetty;

import org.eclipse.jetty.client.Connection;
import org.eclipse.jetty.client.Destination;
import org.eclipse.jetty.client.MultiplexConnectionPool;

/**
 * The pool of multiplexed HTTP/2 connections to one endpoint.
 *
 * <p>After GOAWAY, Jetty's own pool closes a connection while its last exchange is still running (T8.7). This pool lets
 * the connection close itself after that exchange.
 */
final class SharedConnectionPool extends MultiplexConnectionPool {
    /** Retires a connection before its 2^30 stream IDs run out, after which Jetty would fail every exchange on it. */
    private static final int MAX_EXCHANGES = 1_000_000_000;

    /**
     * Creates a pool.
     *
     * @param maxSize how many connections it may have
     * @param exchangesPerAttempt how many exchanges may wait for one connection that is being opened
     */
    SharedConnectionPool(Destination destination, int maxSize, int exchangesPerAttempt) {
        super(destination, maxSize, exchangesPerAttempt);
        setMaxUsage(MAX_EXCHANGES);
    }

    /** Always returns true, because Jetty closes the connection if this returns false. */
    @Override
    public boolean release(Connection connection) {
        super.release(connection);
        return true;
    }
}
