package dev.pinwheel.etcd.transport.okhttp;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import okhttp3.MediaType;
import okhttp3.RequestBody;
import okio.BufferedSink;
import org.jspecify.annotations.Nullable;

/**
 * A streaming (duplex) request body. Writes its chunks on another thread, because flow control can block a write.
 * Occupies that thread only while there are chunks to write. Thread-safe.
 */
final class OpenRequestBody extends RequestBody {
    private static final int MAX_WRITE_BYTES =
            // Flush after this many bytes. In a large write, OkHttp can wait for a WINDOW_UPDATE without flushing
            // first.
            8_192;

    @SuppressWarnings("ArrayRecordComponent") // Parts are never compared.
    private record Part(byte[] data, boolean isLast) {}

    private final Executor threads;
    private final Queue<Part> unsent = new ConcurrentLinkedQueue<>();
    // Counts pending drain requests. Starts at 1, so that send() does not start a writer before writeTo() is called.
    private final AtomicInteger work = new AtomicInteger(1);
    private volatile @Nullable BufferedSink sink;

    OpenRequestBody(Executor threads) {
        this.threads = threads;
    }

    @Override
    public @Nullable MediaType contentType() {
        return null; // Content-Type is already among the request's headers.
    }

    @Override
    public boolean isDuplex() {
        return true;
    }

    @Override
    public boolean isOneShot() {
        return true;
    }

    /** Starts writing queued chunks. OkHttp calls this once, after the request headers. */
    @Override
    public void writeTo(BufferedSink opened) {
        sink = opened;
        threads.execute(this::writeAll);
    }

    /** Queues a chunk. Chunks are written in order. */
    void send(byte[] data, boolean isLast) {
        unsent.add(new Part(data, isLast));
        if (work.getAndIncrement() == 0) {
            threads.execute(this::writeAll);
        }
    }

    /**
     * Writes the queued chunks on this thread. If {@link #send} throws because the executor rejected the task, its
     * caller must call this method instead.
     */
    void writeAll() {
        BufferedSink to = requireNonNull(sink, "body was written before writeTo() was called");
        int missed = 1;
        while (missed != 0) {
            for (Part part = unsent.poll(); part != null; part = unsent.poll()) {
                write(part, to);
            }
            missed = work.addAndGet(-missed);
        }
    }

    private static void write(Part part, BufferedSink to) {
        try {
            byte[] data = part.data();
            for (int from = 0; from < data.length && to.isOpen(); from += MAX_WRITE_BYTES) {
                to.write(data, from, Math.min(MAX_WRITE_BYTES, data.length - from));
                to.flush();
            }
            if (part.isLast()) {
                to.close();
            }
        } catch (IOException ended) {
            // The stream has ended, which the exchange notices when it reads the response.
        }
    }
}
