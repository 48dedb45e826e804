package dev.pinwheel.etcd.transport.apache;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.hc.core5.http2.frame.DefaultFrameFactory;
import org.apache.hc.core5.http2.frame.RawFrame;

/**
 * Creates the frames that HttpCore sends on one connection, and delays its answers to etcd's measuring pings (T8.8.1).
 * Used only by the connection's I/O thread, as far as it has state.
 *
 * <p>HttpCore 5.5 ends a connection that receives more than 128 pings a second. Go's gRPC server sends a ping after
 * each request, unless its last one is still unanswered. So with one answer in 10 ms, it stays below that limit.
 */
final class Http2FrameFactory extends DefaultFrameFactory {
    private static final long MEASURING_PAYLOAD = 0x02_04_10_10_09_0e_07_07L;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final LongSupplier nanoTime;
    private long nextAckAt;
    private boolean owesAck;

    Http2FrameFactory(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.nextAckAt = nanoTime.getAsLong();
    }

    @Override
    public RawFrame createPingAck(ByteBuffer payload) {
        if (owesAck || payload.getLong(payload.position()) != MEASURING_PAYLOAD) {
            return super.createPingAck(payload);
        }
        owesAck = true;
        return pollDelayedAck().orElse(Http2Output.NO_FRAME);
    }

    /** Returns the answer to a measuring ping if its time has come. The caller must send it. */
    Optional<RawFrame> pollDelayedAck() {
        if (!owesAck || nanoTime.getAsLong() - nextAckAt < 0) {
            return Optional.empty();
        }
        owesAck = false;
        nextAckAt = nanoTime.getAsLong() + PAUSE_NANOS;
        return Optional.of(super.createPingAck(ByteBuffer.allocate(Long.BYTES).putLong(0, MEASURING_PAYLOAD)));
    }
}
