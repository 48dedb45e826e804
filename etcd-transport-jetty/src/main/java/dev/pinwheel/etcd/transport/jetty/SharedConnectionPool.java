package dev.pinwheel.etcd.transport.jetty;

import org.eclipse.jetty.client.Connection;
import org.eclipse.jetty.client.Destination;
import org.eclipse.jetty.client.MultiplexConnectionPool;

/**
 * The pool of HTTP/2 connections to one endpoint, each with many exchanges.
 *
 * <p>After GOAWAY, Jetty's own pool closes the connection when all exchanges but one have ended (T8.7). In this one the
 * connection closes itself after its last exchange.
 */
final class SharedConnectionPool extends MultiplexConnectionPool {
    /** HTTP/2 has 2^30 stream ids for a connection. Without this limit, all later exchanges would fail. */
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

    /** Returns true, because with false the caller would close the connection. */
    @Override
    public boolean release(Connection connection) {
        super.release(connection);
        return true;
    }
}
