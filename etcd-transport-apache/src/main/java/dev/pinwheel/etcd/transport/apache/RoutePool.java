package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.support.RoutePools;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManager;
import org.apache.hc.client5.http.impl.nio.PoolingAsyncClientConnectionManager;
import org.apache.hc.client5.http.io.HttpClientConnectionManager;
import org.apache.hc.client5.http.nio.AsyncClientConnectionManager;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.util.TimeValue;
import org.jspecify.annotations.Nullable;

/**
 * Both clients' connection pools for one origin and route. Each exchange passes its pool as HttpClient's user token,
 * which is how {@link AsyncLeases} and {@link ClassicLeases} find it.
 */
final class RoutePool implements RoutePools.Pool {
    private final List<Http2Connector> shared = new CopyOnWriteArrayList<>(); // One for HTTP/2, otherwise none.
    private final PoolingAsyncClientConnectionManager asynchronous;
    private final PoolingHttpClientConnectionManager classic;

    RoutePool(
            TransportConfig config,
            ServerTls tls,
            Addresses addresses,
            ExecutorService lookups,
            ScheduledExecutorService timer) {
        asynchronous = NativeClient.connections(config, tls, addresses, lookups, timer, shared::add);
        classic = ClassicClient.connections(config, tls, addresses, lookups, timer);
    }

    /**
     * Returns the pool that was passed as the user token.
     *
     * @throws IllegalStateException if a customizer has replaced the token
     */
    static RoutePool of(@Nullable Object token) {
        if (token instanceof RoutePool pool) {
            return pool;
        }
        throw new IllegalStateException(
                "a customizer changed the HTTP context's user token, which this transport relies on");
    }

    AsyncClientConnectionManager asynchronous() {
        return asynchronous;
    }

    HttpClientConnectionManager classic() {
        return classic;
    }

    /** Closes the connections that no exchange has used for this long. */
    void closeIdle(TimeValue limit) {
        asynchronous.closeIdle(limit);
        classic.closeIdle(limit);
        shared.forEach(connector -> connector.closeIdle(limit));
    }

    @Override
    public void closeIdle() {
        closeIdle(TimeValue.ZERO_MILLISECONDS);
    }

    @Override
    public void close() {
        asynchronous.close(CloseMode.IMMEDIATE);
        classic.close(CloseMode.IMMEDIATE);
        shared.forEach(connector -> connector.closeIdle(TimeValue.ZERO_MILLISECONDS));
    }
}
