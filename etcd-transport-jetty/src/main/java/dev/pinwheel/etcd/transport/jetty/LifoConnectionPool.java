package dev.pinwheel.etcd.transport.jetty;

import org.eclipse.jetty.client.AbstractConnectionPool;
import org.eclipse.jetty.client.Destination;

/**
 * The pool of HTTP/1.1 connections to one endpoint. It can have thousands, because each watch uses one (W10).
 *
 * <p>Jetty's own pool searches all connections for an idle one, and copies their list for each new one. With a thousand
 * connections in use, that slows down every request.
 */
final class LifoConnectionPool extends AbstractConnectionPool {

    /** Creates a pool with at most this many connections. */
    LifoConnectionPool(Destination destination, int maxSize) {
        super(destination, () -> new LifoPool<>(maxSize), 1);
    }
}
