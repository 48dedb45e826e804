package dev.pinwheel.etcd.transport.okhttp;

import java.io.IOException;
import java.util.function.IntSupplier;
import okhttp3.MediaType;
import okhttp3.RequestBody;
import okio.BufferedSink;
import org.jspecify.annotations.Nullable;

/**
 * A fixed-length request body.
 *
 * <p>Over HTTP/2, OkHttp waits for a WINDOW_UPDATE without flushing the bytes that filled the window, while the server
 * may be waiting for those bytes. To avoid that deadlock, a body that might exceed the window is flushed in chunks.
 */
final class WholeRequestBody extends RequestBody {
    /** The chunk size. It is below OkHttp's 16,384-byte buffer size, so OkHttp sends a chunk only when we flush. */
    private static final int MAX_PART_BYTES = 16_000;

    private final byte[] bytes;
    private volatile IntSupplier maxUnflushed = () -> Integer.MAX_VALUE; // HTTP/1.1 has no flow control.

    WholeRequestBody(byte[] bytes) {
        this.bytes = bytes;
    }

    /**
     * Enables flushing in chunks, for HTTP/2. A body that fits both one chunk and the window is still sent in a single
     * write. Longer bodies are always flushed in chunks, because they need several writes anyway and the window may
     * shrink in between.
     *
     * @param window supplies the server's initial stream window size
     */
    void useWindow(IntSupplier window) {
        maxUnflushed = () -> Math.min(window.getAsInt(), MAX_PART_BYTES);
    }

    @Override
    public @Nullable MediaType contentType() {
        return null; // Content-Type is already among the request's headers.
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
        // Leave the last byte unflushed, so that it is sent with END_STREAM and the server cannot respond before the
        // request ends.
        int last = bytes.length - 1;
        for (int from = 0; from < last; from += MAX_PART_BYTES) {
            sink.write(bytes, from, Math.min(MAX_PART_BYTES, last - from));
            sink.flush();
        }
        sink.write(bytes, last, 1);
    }
}
