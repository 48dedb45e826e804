package dev.pinwheel.etcd.tests.support;

import dev.pinwheel.etcd.spi.Exchange;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Reads and discards a whole response. Reports only that the exchange has started, completed or failed. */
public record DiscardingListener(Consumer<Exchange> started, Runnable completed, Consumer<TransportException> failed)
        implements ResponseListener {

    /** Sends a request and discards the response. The returned future completes when the exchange ends. */
    public static CompletableFuture<Void> send(Transport transport, HttpRequest request) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        transport.execute(
                request, new DiscardingListener(_ -> {}, () -> done.complete(null), done::completeExceptionally));
        return done;
    }

    @Override
    public void onStart(Exchange exchange) {
        started.accept(exchange);
        exchange.request(Long.MAX_VALUE);
    }

    @Override
    public void onHeaders(ResponseHead head) {}

    @Override
    public void onData(ByteBuffer chunk) {}

    @Override
    public void onComplete() {
        completed.run();
    }

    @Override
    public void onFailure(TransportException failure) {
        failed.accept(failure);
    }
}
