package dev.pinwheel.etcd.spi.support;

import static java.util.Objects.requireNonNull;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Passes the parts of a streaming request body to the HTTP stack in order, queueing them until {@link #attach} is
 * called. Thread-safe.
 */
final class OpenBody {
    @SuppressWarnings("ArrayRecordComponent") // Parts are never compared.
    private record Part(byte[] data, boolean isLast) {}

    private final Queue<Part> unsent = new ConcurrentLinkedQueue<>();
    private final AtomicInteger work = new AtomicInteger(1); // Starts at 1, so send() only queues until attach().
    private volatile SerialExchange.@Nullable Stack stack;
    private volatile boolean isClosed;

    void send(byte[] data, boolean isLast) {
        unsent.add(new Part(data, isLast));
        if (work.getAndIncrement() == 0) {
            sendAll();
        }
    }

    void attach(SerialExchange.Stack to) {
        stack = to;
        sendAll();
    }

    /** Discards queued parts and any later ones instead of sending them. */
    void close() {
        isClosed = true;
    }

    private void sendAll() {
        SerialExchange.Stack to = requireNonNull(stack, "body was sent before attach() was called");
        int missed = 1;
        while (missed != 0) {
            for (Part part = unsent.poll(); part != null; part = unsent.poll()) {
                if (!isClosed) {
                    if (part.isLast()) {
                        close();
                    }
                    to.send(part.data(), part.isLast());
                }
            }
            missed = work.addAndGet(-missed);
        }
    }
}
