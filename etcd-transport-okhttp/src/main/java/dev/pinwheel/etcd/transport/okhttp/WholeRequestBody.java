package dev.pinwheel.etcd.transport.okhttp;

import java.io.IOException;
import okhttp3.MediaType;
import okhttp3.Request;
import okhttp3.RequestBody;
import okio.BufferedSink;
import org.jspecify.annotations.Nullable;

/**
 * A request body whose bytes are known from the start.
 *
 * <p>Over HTTP/2, OkHttp waits for a larger window before it has flushed the bytes that filled the window. The server
 * may then wait for those bytes forever. So a body that might have to wait is flushed part by part.
 */
final class WholeRequestBody extends RequestBody {
    /** OkHttp does not wait for the window before it has 16,384 bytes, or is told to flush. */
    private static final int MAX_PART_BYTES = 16_000;

    /** Saves the usual small request a second write. A larger one is flushed, because the window may still shrink. */
    private static final int MAX_UNFLUSHED_BYTES = 4_096;

    private final byte[] bytes;
    private final boolean flushes;

    WholeRequestBody(byte[] bytes) {
        this(bytes, false);
    }

    private WholeRequestBody(byte[] bytes, boolean flushes) {
        this.bytes = bytes;
        this.flushes = flushes;
    }

    /** Returns the request to send on an HTTP/2 connection whose streams begin with this window. */
    static Request forWindow(Request request, int window) {
        if (request.body() instanceof WholeRequestBody body
                && body.bytes.length > Math.min(window, MAX_UNFLUSHED_BYTES)) {
            return request.newBuilder()
                    .method(request.method(), new WholeRequestBody(body.bytes, true))
                    .build();
        }
        return request;
    }

    @Override
    public @Nullable MediaType contentType() {
        return null; // The request has the header already.
    }

    @Override
    public long contentLength() {
        return bytes.length;
    }

    @Override
    public void writeTo(BufferedSink sink) throws IOException {
        if (!flushes) {
            sink.write(bytes);
            return;
        }
        int last = bytes.length - 1; // Leaves with the end of the stream, so that the server cannot answer before.
        for (int from = 0; from < last; from += MAX_PART_BYTES) {
            sink.write(bytes, from, Math.min(MAX_PART_BYTES, last - from));
            sink.flush();
        }
        sink.write(bytes, last, 1);
    }
}
