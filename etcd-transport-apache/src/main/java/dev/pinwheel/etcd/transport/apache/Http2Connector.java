package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.TransportConfig;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.apache.hc.client5.http.nio.AsyncClientConnectionOperator;
import org.apache.hc.client5.http.nio.ManagedAsyncClientConnection;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.core5.concurrent.FutureCallback;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.net.NamedEndpoint;
import org.apache.hc.core5.reactor.ConnectionInitiator;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/** Responds to HttpClient's requests for a new connection with a stream on a shared HTTP/2 connection. */
final class Http2Connector implements AsyncClientConnectionOperator {
    private final AsyncConnector connector;
    private final int maxConnections;
    private final TransportConfig config;
    private final Map<HttpHost, Http2Connections> origins = new ConcurrentHashMap<>();

    Http2Connector(AsyncConnector connector, TransportConfig config) {
        this.connector = connector;
        this.maxConnections = config.maxConnectionsPerEndpoint();
        this.config = config;
    }

    @Override
    public Future<ManagedAsyncClientConnection> connect(
            ConnectionInitiator initiator,
            HttpHost host,
            @Nullable SocketAddress localAddress,
            @Nullable Timeout timeout,
            @Nullable Object attachment,
            FutureCallback<ManagedAsyncClientConnection> callback) {
        HttpClientContext noExchange = HttpClientContext.create();
        return connect(initiator, host, null, null, localAddress, timeout, attachment, noExchange, callback);
    }

    @Override
    public Future<ManagedAsyncClientConnection> connect(
            ConnectionInitiator initiator,
            HttpHost host,
            @Nullable Path unixDomainSocket,
            @Nullable NamedEndpoint name,
            @Nullable SocketAddress localAddress,
            @Nullable Timeout timeout,
            @Nullable Object attachment,
            HttpContext context,
            FutureCallback<ManagedAsyncClientConnection> callback) {
        Http2Connections connections = origins.computeIfAbsent(
                host,
                origin -> new Http2Connections(
                        maxConnections, opening -> open(opening, initiator, origin, localAddress, attachment)));
        Http2Connections.Lease stream = connections.lease(callback);
        ApacheExchange.onEndBeforeSending(context, stream::end);
        return stream;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The callback gets the result.
    private void open(
            Http2Connections.Opening opening,
            ConnectionInitiator initiator,
            HttpHost origin,
            @Nullable SocketAddress localAddress,
            @Nullable Object attachment) {
        connector
                .speaking(
                        session -> new Http2Connection(session, opening, config),
                        (_, step) -> opening.steps.setDependency(step))
                .connect(initiator, origin, localAddress, null, attachment, opening);
    }

    @Override
    public void upgrade(ManagedAsyncClientConnection connection, HttpHost host, @Nullable Object attachment) {
        throw new UnsupportedOperationException("tunneling is not supported over HTTP/2");
    }

    void closeIdle(TimeValue limit) {
        origins.values().forEach(connections -> connections.closeIdle(limit.toNanoseconds()));
    }
}
