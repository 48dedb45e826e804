package dev.pinwheel.etcd.embedded.wire.server;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The body of a response that the server sends in parts.
 *
 * <p>Thread-safe. Writes never block: bytes wait in memory until the client reads them. When the client has closed the
 * connection, writes do nothing; see {@link ServerExchange#onClientGone}.
 */
public final class ResponseStream {
    private final ServerExchange exchange;
    private final ResponseOutput.Body body;
    private final AtomicInteger pending = new AtomicInteger();
    private final AtomicBoolean ended = new AtomicBoolean();

    ResponseStream(ServerExchange exchange, ResponseOutput.Body body) {
        this.exchange = exchange;
        this.body = body;
    }

    /**
     * Sends a copy of these bytes as one chunk of the body. Resets the connection (in HTTP/2, only the stream) if more
     * than {@link ServerConfig#maxPendingBytes} bytes are queued.
     *
     * @throws IllegalStateException after {@link #end}
     */
    public void write(byte[] bytes) {
        write(bytes, () -> {});
    }

    /**
     * Sends bytes like {@link #write(byte[])}, and runs a task when the operating system has accepted all of them. The
     * task runs on the server's thread and must not block.
     *
     * @throws IllegalStateException after {@link #end}
     */
    public void write(byte[] bytes, Runnable onSent) {
        if (ended.get()) {
            throw new IllegalStateException("the response has ended: " + exchange);
        }
        pending.incrementAndGet();
        body.send(bytes, () -> {
            pending.decrementAndGet();
            onSent.run();
        });
    }

    /** Returns the number of writes that the operating system has not accepted yet. */
    public int pendingWrites() {
        return pending.get();
    }

    /** Ends the response. The connection continues with the next request. */
    public void end() {
        if (ended.compareAndSet(false, true)) {
            body.end();
        }
    }
}
