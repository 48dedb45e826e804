package dev.pinwheel.etcd.embedded.wire.http2;

import java.util.HashMap;
import java.util.Map;

/** The outbound flow-control windows of a connection and its streams. Not thread-safe. */
public final class SendWindow {
    private static final long DEFAULT_SIZE = 65_535;

    private long initial = DEFAULT_SIZE;
    private final Map<Integer, Long> widened = new HashMap<>(Map.of(Frame.CONNECTION, DEFAULT_SIZE));

    /** Updates the windows from a WINDOW_UPDATE or SETTINGS frame. Ignores other frames. */
    public void received(Frame frame) throws Http2Exception {
        if (frame.type() == Frame.WINDOW_UPDATE) {
            int increment = frame.number() & Integer.MAX_VALUE;
            if (increment == 0) {
                throw new Http2Exception(ErrorCode.PROTOCOL_ERROR, "a WINDOW_UPDATE of 0");
            }
            requireValid(widen(frame.stream(), increment) + (frame.stream() == Frame.CONNECTION ? 0 : initial));
        } else if (frame.type() == Frame.SETTINGS) {
            initial = frame.settings().getOrDefault(Frame.INITIAL_WINDOW_SIZE, initial);
            requireValid(initial);
        }
    }

    public void sent(int stream, int bytes) {
        widen(stream, -bytes);
        widen(Frame.CONNECTION, -bytes);
    }

    public long available(int stream) {
        long ofStream = initial + widened.getOrDefault(stream, 0L);
        return Math.min(ofStream, ofConnection());
    }

    /** Returns the remaining connection-level window. */
    public long ofConnection() {
        return widened.getOrDefault(Frame.CONNECTION, 0L);
    }

    /** Forgets a stream that has ended. */
    public void ended(int stream) {
        widened.remove(stream);
    }

    private long widen(int stream, long bytes) {
        return widened.merge(stream, bytes, Long::sum);
    }

    private static void requireValid(long size) throws Http2Exception {
        if (size > Integer.MAX_VALUE) {
            throw new Http2Exception(ErrorCode.FLOW_CONTROL_ERROR, "a window of " + size + " bytes");
        }
    }
}
