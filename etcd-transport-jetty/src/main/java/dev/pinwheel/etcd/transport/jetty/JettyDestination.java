package dev.pinwheel.etcd.transport.jetty;

import java.nio.channels.ClosedChannelException;
import java.util.Collections;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.eclipse.jetty.client.AbstractConnectionPool;
import org.eclipse.jetty.client.Connection;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.Origin;
import org.eclipse.jetty.client.transport.HttpDestination;
import org.eclipse.jetty.client.transport.HttpExchange;
import org.eclipse.jetty.client.transport.IConnection;
import org.eclipse.jetty.client.transport.SendFailure;

/**
 * Tracks one route's queued exchanges, connection attempts and open connections.
 *
 * <p>Jetty's own destination fails all queued exchanges when one connection attempt fails, and keeps connecting after
 * an exchange is cancelled. This class avoids both.
 */
final class JettyDestination extends HttpDestination {
    private final Deque<ConnectAttempt> attempts = new ConcurrentLinkedDeque<>();
    private final Map<Connection, ConnectAttempt> open = new ConcurrentHashMap<>();
    private final Set<Connection> expired = Collections.newSetFromMap(new WeakHashMap<>()); // Guarded by itself.
    private final int exchangesPerAttempt;

    /**
     * Creates a destination without connections.
     *
     * @param exchangesPerAttempt how many exchanges may wait for one connection that is being opened
     */
    JettyDestination(HttpClient client, Origin origin, int exchangesPerAttempt) {
        super(client, origin);
        this.exchangesPerAttempt = exchangesPerAttempt;
    }

    /** Registers an attempt to connect; abandons it if its exchange was cancelled during name resolution (T4.3). */
    void started(ConnectAttempt attempt) {
        attempts.add(attempt);
        if (hasSpareAttempt()) {
            attempt.abandon();
        }
    }

    void finished(ConnectAttempt attempt) {
        attempts.remove(attempt);
    }

    void opened(Connection connection, ConnectAttempt attempt) {
        open.put(connection, attempt);
    }

    void closed(Connection connection) {
        open.remove(connection);
    }

    void closeIdle() {
        open.values().forEach(ConnectAttempt::closeIfIdle);
    }

    /** Closes all connections and removes this destination from the client. Called once no exchange needs it. */
    void discard() {
        if (getHttpClient().isRunning()) { // A stopping client does this cleanup itself.
            attempts.forEach(ConnectAttempt::abandon);
            open.values().forEach(ConnectAttempt::close);
            getHttpClient().removeDestination(this);
        }
    }

    /**
     * Handles a failed connection attempt. Fails only the exchanges that were waiting for that attempt, while the rest
     * get their own connections (T5.8).
     */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The exchange reports how it ended.
    public void failed(Throwable failure) {
        int left = failure instanceof CancellationException ? 0 : exchangesPerAttempt;
        while (left-- > 0 && (long) attemptCount() * exchangesPerAttempt < getQueuedRequestCount()) {
            // Dequeue the exchange before aborting it, so that no other connection can send it.
            HttpExchange first = getHttpExchanges().poll();
            if (first != null) {
                first.getRequest().abort(failure);
            }
        }
        succeeded();
    }

    /** Called when an exchange is cancelled while it waits. */
    @Override
    public boolean remove(HttpExchange exchange) {
        boolean wasWaiting = super.remove(exchange);
        if (wasWaiting && hasSpareAttempt()) {
            ConnectAttempt newest = attempts.peekLast();
            if (newest != null) {
                newest.abandon();
            }
        }
        return wasWaiting;
    }

    /** Called when a connection has ended. */
    @Override
    public boolean remove(Connection connection) {
        boolean wasKnown = super.remove(connection);
        HttpClient client = getHttpClient();
        client.getBean(WaitingExchanges.class).connectionEnded(connection, client.getScheduler());
        return wasKnown;
    }

    /**
     * Marks a connection as expired after its idle timeout, unless an exchange has acquired it. Returns whether it may
     * be closed. If an exchange acquires it later, that exchange is retried on another connection.
     */
    boolean expire(Connection connection) {
        synchronized (expired) {
            if (!pool().isActive(connection)) {
                expired.add(connection);
            }
            return expired.contains(connection);
        }
    }

    private boolean hasExpired(Connection connection) {
        synchronized (expired) {
            return expired.contains(connection);
        }
    }

    /**
     * Sends on another connection if this one is closed or has expired (T6.5), or if the server has sent something on
     * it since the last response (T4.5).
     */
    @Override
    protected SendFailure send(IConnection connection, HttpExchange exchange) {
        ConnectionInput input = ConnectionInput.of(connection);
        ConnectAttempt attempt = open.get(connection);
        boolean isClosed = attempt == null && getProxy() == null; // Proxy tunnels have no ConnectAttempt.
        if (isClosed || hasExpired(connection)) {
            // Leave closing to the idle timer. Over HTTP/2, close() could wait indefinitely for the server.
            remove(connection);
        } else if (input == null || input.resume()) {
            Http2Streams streams = attempt == null ? null : attempt.streams();
            exchange.getRequest().trailersSupplier(streams == null ? null : new Http2Stream(streams));
            if (attempt != null) {
                attempt.silence().onRequest(exchange.getRequest().getMethod());
            }
            return super.send(connection, exchange);
        } else {
            connection.close();
        }
        return new SendFailure(new ClosedChannelException(), true);
    }

    private boolean hasSpareAttempt() {
        return attemptCount() > getQueuedRequestCount();
    }

    /** Returns the number of connection attempts, including those still waiting for DNS. */
    private int attemptCount() {
        return pool().getPendingConnectionCount();
    }

    private AbstractConnectionPool pool() {
        return (AbstractConnectionPool) getConnectionPool();
    }
}
