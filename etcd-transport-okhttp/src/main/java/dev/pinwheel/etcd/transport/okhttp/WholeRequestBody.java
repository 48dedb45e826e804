package dev.pinwheel.etcd.transport.okhttp;

import java.io.IOException;
import java.util.function.IntSupplier;
import okhttp3.MediaType;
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
    /** OkHttp buffers up to 16,384 bytes. A part stays below that size, so OkHttp sends it only when we flush. */
    private static final int MAX_PART_BYTES = 16_000;

    private final byte[] bytes;
    private volatile IntSupplier maxUnflushed = () -> Integer.MAX_VALUE; // HTTP/1.1 has no windows.

    WholeRequestBody(byte[] bytes) {
        this.bytes = bytes;
    }

    /**
     * Tells the body that it goes over HTTP/2. A body of one part that fits the window still takes a single write. A
     * longer one takes several anyway, and the window may shrink between them.
     *
     * @param window returns the window that the server gives a new stream
     */
    void useWindow(IntSupplier window) {
        maxUnflushed = () -> Math.min(window.getAsInt(), MAX_PART_BYTES);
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
        if (bytes.length <= maxUnflushed.getAsInt()) {
            sink.write(bytes);
            return;
        }
        // The last byte leaves with the end of the stream, so that the server cannot answer before the request ends.
        int last = bytes.length - 1;
        for (int from = 0; from < last; from += MAX_PART_BYTES) {
            sink.write(bytes, from, Math.min(MAX_PART_BYTES, last - from));
            sink.flush();
        }
        sink.write(bytes, last, 1);
    }
}
