package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.support.SerialExchange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import org.apache.hc.core5.http.nio.CapacityChannel;
import org.jspecify.annotations.Nullable;

/**
 * Buffers a response body until the listener asks for it. HttpClient stops reading when its flow-control window is
 * exhausted, and this class replenishes the window as bytes are delivered (T3.8).
 */
final class ReceivedBody {
    private final SerialExchange exchange;
    private final Queue<ByteBuffer> arrived = new ArrayDeque<>();
    private @Nullable CapacityChannel window;
    private int owed;
    private boolean wanted;
    private boolean complete;

    ReceivedBody(SerialExchange exchange) {
        this.exchange = exchange;
    }

    /**
     * Adds received bytes. Copies them, because HttpClient reuses its buffer and a listener may keep its chunk (T3.6).
     */
    void add(ByteBuffer source) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate(source.remaining());
        chunk.put(source).flip();
        synchronized (this) {
            arrived.add(chunk);
        }
        handOver();
    }

    /** Called when the response is complete. */
    void finish() throws IOException {
        synchronized (this) {
            complete = true;
            wanted |= arrived.isEmpty(); // The end of the response needs no demand (T3.10).
        }
        handOver();
    }

    /** Asks for a chunk, now or as soon as there is one. */
    void want() throws IOException {
        synchronized (this) {
            wanted = true;
        }
        handOver();
    }

    /** Sets the channel for replenishing the window. HttpClient provides it when the window is first exhausted. */
    void creditTo(CapacityChannel channel) throws IOException {
        synchronized (this) {
            window = channel;
        }
        payBack();
    }

    private void handOver() throws IOException {
        ByteBuffer chunk;
        synchronized (this) {
            if (!wanted || (arrived.isEmpty() && !complete)) {
                return;
            }
            wanted = false;
            chunk = arrived.poll();
            owed += chunk == null ? 0 : chunk.remaining();
        }
        if (chunk == null) {
            exchange.complete();
        } else {
            payBack();
            exchange.data(chunk);
        }
    }

    private void payBack() throws IOException {
        CapacityChannel creditor;
        int credit;
        synchronized (this) {
            creditor = window;
            credit = owed;
            // Don't replenish the window until the listener has consumed everything. Even a small increment makes
            // HttpClient resume reading, and over TLS it reads several records at a time.
            if (creditor == null || credit == 0 || complete || !arrived.isEmpty()) {
                return;
            }
            owed = 0;
        }
        creditor.update(credit);
    }
}
