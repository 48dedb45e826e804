package dev.pinwheel.etcd.transport.jdk;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.support.ExchangeThread;
import dev.pinwheel.etcd.spi.support.HttpUris;
import dev.pinwheel.etcd.spi.support.OpenExchanges;
import dev.pinwheel.etcd.spi.support.SerialExchange;
import dev.pinwheel.etcd.spi.support.TransportFailures;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Sends each request over a connection to its server. */
final class JdkTransport implements Transport {
    private final TransportConfig config;
    private final OpenExchanges exchanges = new OpenExchanges();
    private final Map<String, ConnectionPool> pools = new ConcurrentHashMap<>(); // By scheme and authority.
    private volatile boolean isClosed;
    private volatile @Nullable Route lastRoute;

    private record Route(URI uri, Headers headers, ConnectionPool pool) {}

    JdkTransport(TransportConfig config) {
        this.config = config;
    }

    @Override
    public void execute(HttpRequest request, ResponseListener listener) {
        requireNonNull(request, "request");
        exchanges.start(listener).ifPresent(exchange -> send(request, exchange, Runnable::run, null));
    }

    @Override
    public void executeOnCaller(HttpRequest request, ResponseListener listener) {
        requireNonNull(request, "request");
        WaitingCaller caller = new WaitingCaller();
        ExchangeThread thread = new ExchangeThread(caller);
        exchanges.start(listener, thread).ifPresent(exchange -> {
            Stream stream = send(request, exchange, thread, caller.reader);
            if (stream != null) {
                caller.waitFor(stream);
            }
            try {
                thread.run(exchange);
            } finally {
                caller.leave();
            }
        });
    }

    /** Returns null if the request cannot be sent. */
    private @Nullable Stream send(
            HttpRequest request, SerialExchange exchange, Executor signals, @Nullable Thread reader) {
        try {
            ConnectionPool pool = route(request).pool();
            Stream stream = new Stream(request, exchange, signals, reader, pool);
            pool.submit(stream);
            exchange.attach(stream);
            return stream;
        } catch (RuntimeException refused) {
            exchange.fail(TransportFailures.notAccepted(request.uri(), refused));
            return null;
        }
    }

    /** Checks a request and finds its pool, unless it differs from the last one only in its body. */
    private Route route(HttpRequest request) {
        Route route = lastRoute;
        if (route == null
                || !route.uri().equals(request.uri())
                || !route.headers().equals(request.headers())) {
            HttpUris.requireHttp(request.uri());
            HeaderEncoder.requireSendable(request);
            route = new Route(request.uri(), request.headers(), poolFor(request.uri()));
            lastRoute = route;
        }
        return route;
    }

    private ConnectionPool poolFor(URI uri) {
        String server = (Connector.isTls(uri) ? "https://" : "http://") + uri.getRawAuthority();
        ConnectionPool known = pools.get(server);
        if (known != null) {
            return known;
        }
        ConnectionPool added = pools.computeIfAbsent(server, unknown -> new ConnectionPool(uri, config));
        if (isClosed) { // Then close() may have missed it.
            added.close();
        }
        return added;
    }

    @Override
    public void close() {
        isClosed = true;
        exchanges.close();
        pools.values().forEach(ConnectionPool::close);
    }
}
