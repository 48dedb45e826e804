package dev.pinwheel.etcd.examples.transport;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.support.OpenExchanges;
import java.net.http.HttpClient;

/** One HttpClient and its open exchanges. */
final class ExampleTransport implements Transport {
    private final HttpClient client;
    private final ExchangeLimiter limiter;
    private final OpenExchanges open = new OpenExchanges();

    ExampleTransport(HttpClient client, ExchangeLimiter limiter) {
        this.client = client;
        this.limiter = limiter;
    }

    @Override
    public void execute(HttpRequest request, ResponseListener listener) {
        requireNonNull(request, "request");
        open.start(listener).ifPresent(exchange -> ExampleExchange.send(client, limiter, request, exchange));
    }

    @Override
    public void close() {
        open.close();
        client.shutdownNow();
    }
}
