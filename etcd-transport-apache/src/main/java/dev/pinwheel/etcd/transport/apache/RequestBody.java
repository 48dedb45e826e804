package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.HttpRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.hc.core5.http.nio.AsyncEntityProducer;
import org.apache.hc.core5.http.nio.DataStreamChannel;
import org.jspecify.annotations.Nullable;

/** The body of a request, known or open. HttpClient takes its parts as fast as the server reads them. */
final class RequestBody implements AsyncEntityProducer {
    private final Queue<ByteBuffer> unsent = new ConcurrentLinkedQueue<>();
    private final long length;
    private volatile boolean hasLastPart;
    private volatile boolean isSent;
    private volatile boolean isStopped;
    private volatile boolean isIncomplete = true;
    private volatile @Nullable DataStreamChannel channel;

    private RequestBody(long length) {
        this.length = length;
    }

    static RequestBody of(HttpRequest request) {
        byte[] known = request.body().orElse(new byte[0]);
        RequestBody body = new RequestBody(request.hasOpenBody() ? -1 : known.length);
        if (!request.hasOpenBody()) {
            body.send(known, true);
        }
        return body;
    }

    /** Adds a part, if there was no last one. Calls must come one after the other. */
    void send(byte[] data, boolean isLast) {
        if (hasLastPart) {
            return;
        }
        if (data.length > 0) {
            unsent.add(ByteBuffer.wrap(data));
        }
        hasLastPart = isLast;
        DataStreamChannel started = channel;
        if (started != null) {
            started.requestOutput();
        }
    }

    /** Sends nothing more, not even the end, because the stream is about to be reset or the connection to be closed. */
    void stop() {
        isStopped = true;
    }

    boolean isSent() {
        return isSent || length == 0;
    }

    /**
     * Returns whether a server may act on the request: its known body has left wholly, or it has none or an open one.
     */
    boolean mayHaveLeft() {
        return length <= 0 || !isIncomplete;
    }

    @Override
    public int available() {
        boolean hasOutput = hasLastPart || !unsent.isEmpty();
        return hasOutput && !isStopped ? 1 : 0;
    }

    @Override
    public void produce(DataStreamChannel to) throws IOException {
        if (isStopped) {
            return;
        }
        channel = to; // Before it takes parts, because send() adds its part before it reads this field.
        boolean isLast = hasLastPart;
        for (ByteBuffer part = unsent.peek(); part != null; part = unsent.peek()) {
            isIncomplete = false; // In case the write throws.
            to.write(part);
            if (part.hasRemaining()) {
                isIncomplete = true;
                return;
            }
            unsent.poll(); // Not remove(): a cancellation may have cleared the queue.
        }
        if (isLast) {
            isSent = true;
            to.endStream();
        }
    }

    @Override
    public boolean isRepeatable() {
        return false;
    }

    @Override
    public boolean isChunked() {
        return length < 0;
    }

    /** Returns -1 for an open body. */
    @Override
    public long getContentLength() {
        return length;
    }

    @Override
    public @Nullable String getContentType() {
        return null; // The request has its own header.
    }

    @Override
    public @Nullable String getContentEncoding() {
        return null;
    }

    @Override
    public Set<String> getTrailerNames() {
        return Set.of();
    }

    @Override
    public void failed(Exception cause) {
        // The exchange reports it.
    }

    @Override
    public void releaseResources() {
        unsent.clear();
    }
}
