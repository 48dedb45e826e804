package dev.pinwheel.etcd.embedded.wire.http2;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Reads frames from a blocking stream, using a {@link FrameParser}. Not thread-safe. */
public final class FrameReader {
    private static final int MAX_PAYLOAD = (1 << 24) - 1;
    private static final int MAX_HEADERS = 1 << 24;

    private final InputStream in;
    private final FrameParser parser = new FrameParser(MAX_PAYLOAD, MAX_HEADERS);

    public FrameReader(InputStream in) {
        this.in = in;
    }

    /**
     * Waits for the next frame.
     *
     * @throws EOFException if the connection has ended
     */
    public Frame next() throws IOException {
        Optional<Frame> frame = Optional.empty();
        while (frame.isEmpty()) {
            int length = parser.missing();
            byte[] bytes = in.readNBytes(length);
            if (bytes.length < length) {
                throw new EOFException("the connection has ended");
            }
            frame = parser.parse(ByteBuffer.wrap(bytes));
        }
        return frame.get();
    }
}
