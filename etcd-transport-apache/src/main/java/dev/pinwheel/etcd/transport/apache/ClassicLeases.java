package dev.pinwheel.etcd.transport.apache;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.hc.client5.http.HttpRoute;
import org.apache.hc.client5.http.io.ConnectionEndpoint;
import org.apache.hc.client5.http.io.HttpClientConnectionManager;
import org.apache.hc.client5.http.io.LeaseRequest;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/** Leases the connections of the classic client from the {@link RoutePool} of each exchange. */
final class ClassicLeases implements HttpClientConnectionManager {
    private final Map<ConnectionEndpoint, HttpClientConnectionManager> leased = new ConcurrentHashMap<>();

    @Override
    public LeaseRequest lease(String id, HttpRoute route, Timeout timeout, @Nullable Object state) {
        HttpClientConnectionManager pool = RoutePool.of(state).classic();
        LeaseRequest request = pool.lease(id, route, timeout, null);
        return new LeaseRequest() {
            @Override
            public ConnectionEndpoint get(Timeout limit)
                    throws InterruptedException, ExecutionException, TimeoutException {
                ConnectionEndpoint endpoint = request.get(limit);
                leased.put(endpoint, pool);
                return endpoint;
            }

            @Override
            public boolean cancel() {
                return request.cancel();
            }
        };
    }

    @Override
    public void release(ConnectionEndpoint endpoint, @Nullable Object state, TimeValue keepAlive) {
        HttpClientConnectionManager pool = leased.remove(endpoint);
        if (pool != null) {
            pool.release(endpoint, null, keepAlive);
        }
    }

    @Override
    public void connect(ConnectionEndpoint endpoint, @Nullable TimeValue timeout, HttpContext context)
            throws IOException {
        poolOf(endpoint).connect(endpoint, timeout, context);
    }

    @Override
    public void upgrade(ConnectionEndpoint endpoint, HttpContext context) throws IOException {
        poolOf(endpoint).upgrade(endpoint, context);
    }

    private HttpClientConnectionManager poolOf(ConnectionEndpoint endpoint) throws IOException {
        HttpClientConnectionManager pool = leased.get(endpoint);
        if (pool == null) {
            throw new IOException("the exchange was aborted before it acquired a connection");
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
