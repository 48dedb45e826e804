package dev.pinwheel.etcd.tck.reference;

import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.support.SerialExchange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A placeholder for an HTTP/2 stream while its request is queued. Its state is confined to the event loop. */
final class WaitingStream implements SerialExchange.Stack {
    private final SerialExchange exchange;
    private final Loop loop;
    private final Runnable onAborted;
    private final List<Consumer<Http2Stream>> calls = new ArrayList<>();
    private @Nullable Http2Stream stream;
    private boolean isAborted;

    WaitingStream(SerialExchange exchange, Loop loop, Runnable onAborted) {
        this.exchange = exchange;
        this.loop = loop;
        this.onAborted = onAborted;
    }

    boolean isAborted() {
        return isAborted;
    }

    void replaceWith(Http2Stream opened) {
        stream = opened;
        calls.forEach(call -> call.accept(opened));
    }

    @Override
    public void read() {
        forward(Http2Stream::read);
    }

    @Override
    public void send(byte[] data, boolean isLast) {
        forward(opened -> opened.send(data, isLast));
    }

    @Override
    public void abort(TransportException reason) {
        loop.execute(() -> {
            if (stream == null) {
                isAborted = true;
                onAborted.run();
                exchange.fail(new TransportException(reason.kind(), true, "the request was waiting", null));
            } else {
                stream.abort(reason);
            }
        });
    }

    private void forward(Consumer<Http2Stream> call) {
        loop.execute(() -> {
            if (stream == null) {
                calls.add(call);
            } else {
                call.accept(stream);
            }
        });
    }
}
