package dev.pinwheel.etcd.tests.simulation.real;

import dev.pinwheel.etcd.spi.Exchange;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.TransportException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Reads the messages of one gRPC exchange, without relying on the client's own gRPC code. */
final class Rpc implements ResponseListener {
    static final String SERVICES = "/etcdserverpb.";

    private static final int PREFIX_LENGTH = 5;

    /** Completes when the exchange starts. */
    final CompletableFuture<Exchange> exchange = new CompletableFuture<>();

    final CompletableFuture<ResponseHead> head = new CompletableFuture<>();

    /** Completes with the trailers, or fails with a {@link TransportException}. */
    final CompletableFuture<Headers> end = new CompletableFuture<>();

    private final Consumer<byte[]> reader;
    private ByteBuffer rest = ByteBuffer.allocate(0);
    private Headers trailers = Headers.none();

    Rpc(Consumer<byte[]> reader) {
        this.reader = reader;
    }

    static byte[] frame(byte[] message) {
        return ByteBuffer.allocate(PREFIX_LENGTH + message.length)
                .put((byte) 0)
                .putInt(message.length)
                .put(message)
                .array();
    }

    /** Consumes all complete messages from the buffer. */
    static List<byte[]> unframe(ByteBuffer data) {
        List<byte[]> messages = new ArrayList<>();
        while (data.remaining() >= PREFIX_LENGTH
                && data.remaining() - PREFIX_LENGTH >= data.getInt(data.position() + 1)) {
            data.get();
            byte[] message = new byte[data.getInt()];
            data.get(message);
            messages.add(message);
        }
        return messages;
    }

    /** Returns the gRPC status code and message, or "open" if the exchange is still running. */
    String status() {
        return end.handle((last, failure) -> {
                    if (failure != null) {
                        return failure.toString();
                    }
                    Headers all = last.first("grpc-status").isPresent()
                            ? last
                            : head.join().headers();
                    return all.first("grpc-status").orElse("no status") + " "
                            + all.first("grpc-message").orElse("");
                })
                .getNow("open");
    }

    void cancel() {
        var _ = exchange.thenAccept(Exchange::cancel);
    }

    @Override
    public void onStart(Exchange started) {
        started.request(Long.MAX_VALUE);
        exchange.complete(started);
    }

    @Override
    public void onHeaders(ResponseHead arrived) {
        head.complete(arrived);
    }

    /**
     * Reassembles messages in linear time. A watch that catches up can get tens of megabytes in one message. Copying
     * that for each chunk would block the transport's thread until the client's probes time out.
     */
    @Override
    public void onData(ByteBuffer chunk) {
        if (rest.remaining() < chunk.remaining()) {
            rest = ByteBuffer.allocate(2 * rest.position() + chunk.remaining()).put(rest.flip());
        }
        ByteBuffer unread = rest.put(chunk).duplicate().flip();
        List<byte[]> messages = unframe(unread);
        if (!messages.isEmpty()) {
            rest = ByteBuffer.allocate(unread.remaining()).put(unread);
        }
        messages.forEach(reader);
    }

    @Override
    public void onTrailers(Headers arrived) {
        trailers = arrived;
    }

    @Override
    public void onComplete() {
        end.complete(trailers);
    }

    @Override
    public void onFailure(TransportException failure) {
        end.completeExceptionally(failure);
    }
}
