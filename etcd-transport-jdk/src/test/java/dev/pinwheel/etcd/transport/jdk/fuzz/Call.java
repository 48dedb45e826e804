package dev.pinwheel.etcd.transport.jdk.fuzz;

import dev.pinwheel.etcd.spi.Exchange;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.TransportException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A request and its listener. Each callback is recorded as one letter. */
final class Call implements ResponseListener {
    static final String SECRET = "a-secret-token";

    /** Pass this as the length to stream the request body in parts. */
    static final int OPEN = -1;

    final int number;
    final HttpRequest request;
    final CompletableFuture<Exchange> started = new CompletableFuture<>();
    private final boolean takesAll;

    // These fields are written by the test thread.
    long requestBytes;
    boolean isRequestEnded;
    boolean isCancelled;

    // These fields are written by the listener callbacks, which never run concurrently.
    final StringBuilder signals = new StringBuilder();
    final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    long responseBytes;
    boolean isContentRight = true;
    Headers head = Headers.none();
    Headers trailers = Headers.none();

    @Nullable
    TransportException failure;

    Call(int number, URI server, Headers headers, int length, boolean takesAll) {
        this.number = number;
        this.takesAll = takesAll;
        HttpRequest.Builder builder =
                HttpRequest.builder("POST", server.resolve("/" + number)).headers(headers.with("token", SECRET));
        isRequestEnded = length != OPEN;
        requestBytes = Math.max(length, 0);
        request = (isRequestEnded ? builder.body(Content.bytes(number, 0, length)) : builder.openBody()).build();
    }

    void send(int length, boolean isLast) {
        if (!isRequestEnded) {
            started.join().send(Content.bytes(number, requestBytes, length), isLast);
            requestBytes += length;
            isRequestEnded = isLast;
        }
    }

    @Override
    public void onStart(Exchange exchange) {
        signals.append('S');
        if (takesAll) {
            exchange.request(Long.MAX_VALUE);
        }
        started.complete(exchange);
    }

    @Override
    public void onHeaders(ResponseHead arrived) {
        signals.append('H');
        head = arrived.headers();
    }

    @Override
    public void onData(ByteBuffer chunk) {
        signals.append('D');
        isContentRight &= chunk.equals(Content.of(number, responseBytes, chunk.remaining()));
        responseBytes += chunk.remaining();
    }

    @Override
    public void onTrailers(Headers arrived) {
        signals.append('T');
        trailers = arrived;
    }

    @Override
    public void onComplete() {
        signals.append('C');
        ended.complete(true);
    }

    @Override
    public void onFailure(TransportException cause) {
        signals.append('F');
        failure = cause;
        ended.complete(true);
    }

    @Override
    public String toString() {
        return "call " + number + " with the signals " + signals + " and the failure " + failure;
    }
}
