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

/** A fixed-length or streaming request body. HttpClient pulls chunks as fast as the server reads them. */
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

    /** Queues a chunk, unless the body has already ended. Must not be called concurrently. */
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

    /**
     * Stops all output, including the end of the body. Called before the stream is reset or the connection is closed.
     */
    void stop() {
        isStopped = true;
    }

    boolean isSent() {
        return isSent || length == 0;
    }

    /**
     * Returns whether the server may have received enough to act on the request. False only if a fixed-length body has
     * not been fully written.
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
        // Set this before draining the queue. send() queues its chunk before reading this field, so no chunk is missed.
        channel = to;
        boolean isLast = hasLastPart;
        for (ByteBuffer part = unsent.peek(); part != null; part = unsent.peek()) {
            isIncomplete = false; // If the write throws, assume that the whole body was sent.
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

    /** Returns -1 for a streaming body. */
    @Override
    public long getContentLength() {
        return length;
    }

    @Override
    public @Nullable String getContentType() {
        return null; // Content-Type is already among the request's headers.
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
