package dev.pinwheel.etcd.transport.jetty;

import dev.pinwheel.etcd.spi.Exchange;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.TransportException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Consumes the whole response of a gRPC call, and records its size and status. */
final class GrpcListener implements ResponseListener {
    private final CompletableFuture<Exchange> exchange = new CompletableFuture<>();
    private final CompletableFuture<String> status = new CompletableFuture<>();
    private final AtomicInteger received = new AtomicInteger();

    @Override
    public void onStart(Exchange started) {
        exchange.complete(started);
        started.request(Long.MAX_VALUE);
    }

    @Override
    public void onHeaders(ResponseHead head) {
        complete(head.headers().first("grpc-status"));
    }

    @Override
    public void onData(ByteBuffer chunk) {
        received.addAndGet(chunk.remaining());
    }

    @Override
    public void onTrailers(Headers trailers) {
        complete(trailers.first("grpc-status"));
    }

    private void complete(Optional<String> found) {
        found.ifPresent(status::complete);
    }

    @Override
    public void onComplete() {
        status.complete("complete without status");
    }

    @Override
    public void onFailure(TransportException failure) {
        status.completeExceptionally(failure);
    }

    void send(byte[] data, boolean isLast) {
        exchange.join().send(data, isLast);
    }

    void cancel() {
        exchange.join().cancel();
    }

    /** Returns how many bytes of the body have arrived. */
    int received() {
        return received.get();
    }

    boolean isEnded() {
        return status.isDone();
    }

    /** Waits for the call to finish and returns its gRPC status. Throws if the exchange failed. */
    String status() throws Exception {
        return status.get(JettyFixtures.LONG_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
