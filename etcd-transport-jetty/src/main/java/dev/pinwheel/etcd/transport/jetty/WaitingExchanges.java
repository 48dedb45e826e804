package dev.pinwheel.etcd.transport.jetty;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.client.Connection;
import org.eclipse.jetty.util.thread.Scheduler;

/**
 * Tracks the HTTP/2 exchanges that are waiting for a response, and fails any that remain after their connection closes.
 * Jetty can send a request on a connection that is closing after GOAWAY, and then never report a result. Thread-safe.
 */
final class WaitingExchanges {
    /** How long to give Jetty to report failures itself after a connection closes. */
    private static final long REPORTED_WITHIN_MILLIS = 50;

    private final Set<JettyExchange> all = ConcurrentHashMap.newKeySet();

    void add(JettyExchange exchange) {
        all.add(exchange);
    }

    void remove(JettyExchange exchange) {
        all.remove(exchange);
    }

    void connectionEnded(Connection connection, Scheduler timer) {
        timer.schedule(
                () -> all.forEach(exchange -> exchange.failIfOn(connection)),
                REPORTED_WITHIN_MILLIS,
                TimeUnit.MILLISECONDS);
    }
}
