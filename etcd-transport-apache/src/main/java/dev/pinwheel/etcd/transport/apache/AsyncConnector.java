package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.support.Timeouts;
import java.net.InetAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.hc.client5.http.nio.AsyncClientConnectionOperator;
import org.apache.hc.client5.http.nio.ManagedAsyncClientConnection;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.core5.concurrent.BasicFuture;
import org.apache.hc.core5.concurrent.CallbackContribution;
import org.apache.hc.core5.concurrent.Cancellable;
import org.apache.hc.core5.concurrent.FutureCallback;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.net.NamedEndpoint;
import org.apache.hc.core5.reactor.ConnectionInitiator;
import org.apache.hc.core5.reactor.IOEventHandler;
import org.apache.hc.core5.reactor.IOSession;
import org.apache.hc.core5.reactor.ProtocolIOSession;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections for the asynchronous client without blocking the calling thread (T2.2). HttpClient's own operator
 * would do the DNS lookup on that thread.
 */
final class AsyncConnector implements AsyncClientConnectionOperator {
    private final AsyncClientConnectionOperator nativeOperator;
    private final Function<ProtocolIOSession, IOEventHandler> protocol;
    private final BiConsumer<HttpContext, Cancellable> onEnd;
    private final Addresses resolver;
    private final Executor lookups;
    private final ScheduledExecutorService timer;
    private final Duration connectTimeout;

    /**
     * Creates a connector.
     *
     * @param protocol creates the handler for each new session
     * @param onEnd registers a step to cancel if the context's exchange ends before its request is sent
     * @param lookups runs DNS lookups
     * @param connectTimeout the total timeout for all of a host's addresses, including TLS handshakes; zero for none
     */
    AsyncConnector(
            AsyncClientConnectionOperator nativeOperator,
            Function<ProtocolIOSession, IOEventHandler> protocol,
            BiConsumer<HttpContext, Cancellable> onEnd,
            Addresses resolver,
            Executor lookups,
            ScheduledExecutorService timer,
            Duration connectTimeout) {
        this.nativeOperator = nativeOperator;
        this.protocol = protocol;
        this.onEnd = onEnd;
        this.resolver = resolver;
        this.lookups = lookups;
        this.timer = timer;
        this.connectTimeout = connectTimeout;
    }

    /** Returns a connector for another protocol. */
    AsyncConnector speaking(
            Function<ProtocolIOSession, IOEventHandler> other, BiConsumer<HttpContext, Cancellable> whenEnded) {
        return new AsyncConnector(nativeOperator, other, whenEnded, resolver, lookups, timer, connectTimeout);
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
    @SuppressWarnings("FutureReturnValueIgnored") // The callback gets the result.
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
        ApacheExchange.connecting(context);
        BasicFuture<ManagedAsyncClientConnection> connection = new BasicFuture<>(callback);
        // Also give HttpCore the timeout, so that it closes a socket that is still connecting after its exchange has
        // ended.
        Timeout limit = Timeout.ofMilliseconds(Timeouts.millis(connectTimeout));
        ConnectAttempts.Opener opener = (address, connected, ready) -> nativeOperator.connect(
                (endpoint, remote, local, maxWait, about, opened) ->
                        initiator.connect(endpoint, remote, local, maxWait, about, withOwnHandler(connected, opened)),
                new HttpHost(host.getSchemeName(), address, host.getHostName(), host.getPort()),
                localAddress,
                limit,
                attachment,
                ready);
        Runnable connect = () -> connect(host, opener, context, connection);
        try {
            if (!resolver.needsLookup(host)) {
                connect.run();
            } else {
                lookups.execute(connect);
            }
        } catch (RejectedExecutionException closed) {
            connection.failed(closed);
        }
        return connection;
    }

    private FutureCallback<IOSession> withOwnHandler(Consumer<IOSession> connected, FutureCallback<IOSession> next) {
        return new CallbackContribution<>(next) {
            @Override
            public void completed(IOSession session) {
                try {
                    session.upgrade(protocol.apply((ProtocolIOSession) session));
                } catch (LinkageError error) {
                    session.close(CloseMode.IMMEDIATE);
                    next.failed(Failures.asException(error));
                    return;
                }
                connected.accept(session);
                next.completed(session);
            }
        };
    }

    private void connect(
            HttpHost host,
            ConnectAttempts.Opener opener,
            HttpContext context,
            BasicFuture<ManagedAsyncClientConnection> connection) {
        try {
            InetAddress[] addresses = resolver.of(host);
            new ConnectAttempts(
                            addresses, opener, step -> onEnd.accept(context, step), connection, timer, connectTimeout)
                    .next();
        } catch (Exception unknown) {
            connection.failed(unknown);
        }
    }

    @Override
    public void upgrade(ManagedAsyncClientConnection connection, HttpHost host, @Nullable Object attachment) {
        nativeOperator.upgrade(connection, host, attachment);
    }
}
