package dev.pinwheel.etcd.transport.apache;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.hc.core5.http2.frame.DefaultFrameFactory;
import org.apache.hc.core5.http2.frame.RawFrame;

/**
 * Creates the frames that HttpCore sends on one connection, and delays the ACKs for etcd's bandwidth-probing pings
 * (T8.8.1). Only the connection's I/O thread changes its state.
 *
 * <p>HttpCore 5.5 closes a connection that receives more than 128 pings per second. Go's gRPC server sends a ping after
 * each request, unless the previous ping is still unacknowledged, so sending at most one ACK every 10 ms keeps it below
 * that limit.
 */
final class Http2FrameFactory extends DefaultFrameFactory {
    private static final long MEASURING_PAYLOAD = 0x02_04_10_10_09_0e_07_07L;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int NO_STREAM = -1;

    private final LongSupplier nanoTime;
    private volatile int alreadyUpdated = NO_STREAM;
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

    /** Runs a step that updates a stream's window in HttpCore, but discards the resulting WINDOW_UPDATE frame. */
    void withoutWindowUpdate(int stream, IoStep step) throws IOException {
        alreadyUpdated = stream;
        try {
            step.run();
        } finally {
            alreadyUpdated = NO_STREAM;
        }
    }

    @Override
    public RawFrame createWindowUpdate(int stream, int increment) {
        return stream == alreadyUpdated ? Http2Output.NO_FRAME : super.createWindowUpdate(stream, increment);
    }

    /** Returns the delayed PING ACK if it is due. The caller must send it. */
    Optional<RawFrame> pollDelayedAck() {
        if (!owesAck || nanoTime.getAsLong() - nextAckAt < 0) {
            return Optional.empty();
        }
        owesAck = false;
        nextAckAt = nanoTime.getAsLong() + PAUSE_NANOS;
        return Optional.of(super.createPingAck(ByteBuffer.allocate(Long.BYTES).putLong(0, MEASURING_PAYLOAD)));
    }
}
