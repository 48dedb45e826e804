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
 * A request body that is sent while the response arrives. Writes its parts on another thread, because a write waits
 * while the server accepts no more bytes. Needs that thread only while there are parts to write. Thread-safe.
 */
final class OpenRequestBody extends RequestBody {
    private static final int MAX_WRITE_BYTES =
            8_192; // OkHttp would wait for the server with more bytes, before it flushes.

    @SuppressWarnings("ArrayRecordComponent") // Parts are never compared.
    private record Part(byte[] data, boolean isLast) {}

    private final Executor threads;
    private final Queue<Part> unsent = new ConcurrentLinkedQueue<>();
    private final AtomicInteger work = new AtomicInteger(1); // 1 until OkHttp has sent the headers.
    private volatile @Nullable BufferedSink sink;

    OpenRequestBody(Executor threads) {
        this.threads = threads;
    }

    @Override
    public @Nullable MediaType contentType() {
        return null; // The request has the header already.
    }

    @Override
    public boolean isDuplex() {
        return true;
    }

    @Override
    public boolean isOneShot() {
        return true;
    }

    /** Called once, when parts can be sent. */
    @Override
    public void writeTo(BufferedSink opened) {
        sink = opened;
        threads.execute(this::writeAll);
    }

    /** Sends a part after those before it. */
    void send(byte[] data, boolean isLast) {
        unsent.add(new Part(data, isLast));
        if (work.getAndIncrement() == 0) {
            threads.execute(this::writeAll);
        }
    }

    /** Writes the unsent parts on this thread. The caller of {@link #send} does so if the executor has refused. */
    void writeAll() {
        BufferedSink to = requireNonNull(sink, "written before writeTo");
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
