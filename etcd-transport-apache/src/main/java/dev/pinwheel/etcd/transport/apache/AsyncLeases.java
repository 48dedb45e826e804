package dev.pinwheel.etcd.transport.apache;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.apache.hc.client5.http.HttpRoute;
import org.apache.hc.client5.http.impl.ConnectionShutdownException;
import org.apache.hc.client5.http.nio.AsyncClientConnectionManager;
import org.apache.hc.client5.http.nio.AsyncConnectionEndpoint;
import org.apache.hc.core5.concurrent.FutureCallback;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.reactor.ConnectionInitiator;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/**
 * Leases the asynchronous client's connections from each exchange's {@link RoutePool}.
 *
 * <p>Retries the lease if the calling thread is interrupted (T2.2). HttpClient's pool treats an interrupt while it
 * waits for its lock as a cancellation of the exchange.
 */
final class AsyncLeases implements AsyncClientConnectionManager {
    private final Map<AsyncConnectionEndpoint, AsyncClientConnectionManager> leased = new ConcurrentHashMap<>();

    @Override
    public Future<AsyncConnectionEndpoint> lease(
            String id,
            HttpRoute route,
            @Nullable Object state,
            Timeout timeout,
            FutureCallback<AsyncConnectionEndpoint> callback) {
        AsyncClientConnectionManager pool = RoutePool.of(state).asynchronous();
        boolean wasInterrupted = false;
        try {
            while (true) {
                Lease lease = new Lease(pool, callback);
                Future<AsyncConnectionEndpoint> result = pool.lease(id, route, null, timeout, lease);
                if (!lease.endsWait()) {
                    return result;
                }
                wasInterrupted = Thread.interrupted();
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Forwards the lease's result, but suppresses a cancellation caused by an interrupt during {@code pool.lease()}.
     */
    private final class Lease implements FutureCallback<AsyncConnectionEndpoint> {
        private final AsyncClientConnectionManager pool;
        private final FutureCallback<AsyncConnectionEndpoint> exchange;
        private volatile @Nullable Thread asking = Thread.currentThread();
        private boolean isInterrupted; // Used only by the thread that requests the lease.

        private Lease(AsyncClientConnectionManager pool, FutureCallback<AsyncConnectionEndpoint> exchange) {
            this.pool = pool;
            this.exchange = exchange;
        }

        private boolean endsWait() {
            asking = null;
            return isInterrupted;
        }

        @Override
        public void completed(AsyncConnectionEndpoint endpoint) {
            leased.put(endpoint, pool);
            exchange.completed(endpoint);
        }

        @Override
        public void failed(Exception failure) {
            exchange.failed(failure);
        }

        @Override
        public void cancelled() {
            Thread current = Thread.currentThread();
            if (current.equals(asking) && current.isInterrupted()) {
                isInterrupted = true;
            } else {
                exchange.cancelled();
            }
        }
    }

    @Override
    public void release(AsyncConnectionEndpoint endpoint, @Nullable Object state, TimeValue keepAlive) {
        AsyncClientConnectionManager pool = leased.remove(endpoint);
        if (pool != null) {
            pool.release(endpoint, null, keepAlive);
        }
    }

    @Override
    public Future<AsyncConnectionEndpoint> connect(
            AsyncConnectionEndpoint endpoint,
            ConnectionInitiator initiator,
            @Nullable Timeout timeout,
            @Nullable Object attachment,
            @Nullable HttpContext context,
            FutureCallback<AsyncConnectionEndpoint> callback) {
        return poolOf(endpoint).connect(endpoint, initiator, timeout, attachment, context, callback);
    }

    @Override
    public void upgrade(AsyncConnectionEndpoint endpoint, @Nullable Object attachment, @Nullable HttpContext context) {
        poolOf(endpoint).upgrade(endpoint, attachment, context);
    }

    @Override
    public void upgrade(
            AsyncConnectionEndpoint endpoint,
            @Nullable Object attachment,
            @Nullable HttpContext context,
            FutureCallback<AsyncConnectionEndpoint> callback) {
        poolOf(endpoint).upgrade(endpoint, attachment, context, callback);
    }

    private AsyncClientConnectionManager poolOf(AsyncConnectionEndpoint endpoint) {
        AsyncClientConnectionManager pool = leased.get(endpoint);
        if (pool == null) {
            throw new ConnectionShutdownException(); // HttpClient's pool throws the same for a released endpoint.
        }
        return pool;
    }

    @Override
    public void close(CloseMode mode) {
        // The transport closes the pools.
    }

    @Override
    public void close() {}
}
