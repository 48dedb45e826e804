package dev.pinwheel.etcd.transport.jdk;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.HttpUris;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Route;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.support.ExchangeThread;
import dev.pinwheel.etcd.spi.support.OpenExchanges;
import dev.pinwheel.etcd.spi.support.SerialExchange;
import dev.pinwheel.etcd.spi.support.TransportFailures;
import java.net.URI;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Sends each request over a connection to its server. */
final class JdkTransport implements Transport {
    private final OpenExchanges exchanges = new OpenExchanges();
    private final ConnectionThreads threads;
    private final ConnectionPools pools;
    private volatile @Nullable Checked last;

    /** The validated URI, headers and route of a request, cached along with its pool. */
    private record Checked(URI uri, Headers headers, Route route, ConnectionPool pool) {

        boolean matches(HttpRequest request) {
            return uri.equals(request.uri()) && headers.equals(request.headers()) && route.equals(request.route());
        }
    }

    JdkTransport(TransportConfig config) {
        threads = new ConnectionThreads(config.threads());
        pools = new ConnectionPools(config.toBuilder().threads(threads).build());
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
            Stream stream = new Stream(request, exchange, signals, reader, poolFor(request));
            while (!stream.submit()) {
                stream = new Stream(request, exchange, signals, reader, lookUp(request));
            }
            exchange.attach(stream);
            return stream;
        } catch (RuntimeException refused) {
            exchange.fail(TransportFailures.notAccepted(request.uri(), refused));
            return null;
        }
    }

    /** Validates a request and finds its pool. Reuses the last result if the URI, headers and route are unchanged. */
    private ConnectionPool poolFor(HttpRequest request) {
        Checked checked = last;
        return checked != null && checked.matches(request) ? checked.pool() : lookUp(request);
    }

    private ConnectionPool lookUp(HttpRequest request) {
        HttpUris.requireHttp(request.uri());
        HeaderEncoder.requireSendable(request);
        ConnectionPool pool = pools.poolFor(request);
        last = new Checked(request.uri(), request.headers(), request.route(), pool);
        return pool;
    }

    /** Returns the number of destinations that currently have a pool. */
    int destinations() {
        return pools.size();
    }

    @Override
    public boolean runsApplicationCode() {
        return false;
    }

    @Override
    public void close() {
        exchanges.close();
        pools.close();
        threads.awaitEnd();
    }
}
