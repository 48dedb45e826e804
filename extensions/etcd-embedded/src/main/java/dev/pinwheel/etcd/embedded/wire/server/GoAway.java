package dev.pinwheel.etcd.embedded.wire.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pinwheel.etcd.embedded.wire.http2.ErrorCode;
import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Performs HTTP/2's two-step graceful shutdown. The first GOAWAY tells the client to stop opening streams, but still
 * allows those in flight. After a PING round trip, the second GOAWAY names the last stream that the server will handle.
 */
final class GoAway {
    private static final byte[] PING = {1, 6, 1, 8, 0, 3, 3, 9};

    private final Http2Output output;
    private boolean begun;
    private boolean complete;

    GoAway(Http2Output output) {
        this.output = output;
    }

    /** Returns a GOAWAY frame. */
    static Frame frame(int lastStream, int code, String reason) {
        byte[] text = reason.getBytes(US_ASCII);
        ByteBuffer payload = ByteBuffer.allocate(2 * Integer.BYTES + text.length)
                .putInt(lastStream)
                .putInt(code)
                .put(text);
        return new Frame(Frame.GOAWAY, 0, Frame.CONNECTION, payload.array());
    }

    void begin() {
        if (!begun) {
            begun = true;
            output.send(frame(Integer.MAX_VALUE, ErrorCode.NO_ERROR, ""));
            output.send(new Frame(Frame.PING, 0, Frame.CONNECTION, PING));
        }
    }

    /** Sends the second GOAWAY if {@code ping} acknowledges the shutdown PING. */
    void acknowledge(Frame ping, int lastStream) {
        if (begun && !complete && Arrays.equals(ping.payload(), PING)) {
            complete = true;
            output.send(frame(lastStream, ErrorCode.NO_ERROR, ""));
        }
    }

    boolean isBegun() {
        return begun;
    }

    /** Returns whether the second GOAWAY has been sent, after which new streams are ignored. */
    boolean isComplete() {
        return complete;
    }
}
