package dev.pinwheel.etcd.transport.apache;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import org.apache.hc.core5.http2.frame.DefaultFrameFactory;
import org.apache.hc.core5.http2.frame.RawFrame;

/**
 * Creates the frames that HttpCore sends on one connection, and can replace its responses to pings by others. Used only
 * by the connection's I/O thread, as far as it has state.
 */
final class Http2FrameFactory extends DefaultFrameFactory {
    private final Queue<RawFrame> prepared = new ArrayDeque<>();

    /** Lets HttpCore send this frame instead of its response to the next ping. */
    void replaceNextPingAck(RawFrame frame) {
        prepared.add(frame);
    }

    @Override
    public RawFrame createPingAck(ByteBuffer data) {
        RawFrame other = prepared.poll();
        return other == null ? super.createPingAck(data) : other;
    }
}
