package dev.pinwheel.etcd.tck.matrix;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** Encodes a response with HTTP/2's optional framing: padding, CONTINUATION frames and an empty last frame. */
final class Padding {
    /** The bytes that padding adds to a frame, including the length field. They count toward flow control. */
    static final int LENGTH = 200;

    private Padding() {}

    /** Returns frames that have the same meaning as this HEADERS or DATA frame. */
    static List<Frame> apply(Frame frame) {
        byte[] payload = frame.payload();
        if (frame.type() == Frame.DATA) {
            Frame data = padded(frame, 0, payload);
            return frame.hasFlag(Frame.END_STREAM)
                    ? List.of(data, new Frame(Frame.DATA, Frame.END_STREAM, frame.stream(), new byte[0]))
                    : List.of(data);
        }
        int half = payload.length / 2;
        return List.of(
                padded(frame, frame.flags() & ~Frame.END_HEADERS, Arrays.copyOf(payload, half)),
                new Frame(
                        Frame.CONTINUATION,
                        Frame.END_HEADERS,
                        frame.stream(),
                        Arrays.copyOfRange(payload, half, payload.length)));
    }

    private static Frame padded(Frame frame, int flags, byte[] content) {
        ByteBuffer payload = ByteBuffer.allocate(content.length + LENGTH)
                .put((byte) (LENGTH - 1))
                .put(content);
        return new Frame(frame.type(), flags | Frame.PADDED, frame.stream(), payload.array());
    }
}
