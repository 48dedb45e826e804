package dev.pinwheel.etcd.tck.server;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import java.util.Map;

/**
 * The limits that a gateway announces on each connection. They are not enforced.
 *
 * @param connectionWindow how many bytes all streams together may send; at least 65,535
 * @param first the settings at the start. If their window is 0, the later settings follow the first request at once
 * @param framesUntilChange after how many frames of requests the later settings replace the first
 */
public record Http2Limits(int connectionWindow, Settings first, int framesUntilChange, Settings later) {
    static final int DEFAULT_WINDOW = 65_535;

    /** The window of each stream, and the limit of concurrent streams. */
    public record Settings(int window, int streams) {
        Frame frame() {
            return Frame.ofSettings(
                    Map.of(Frame.INITIAL_WINDOW_SIZE, (long) window, Frame.MAX_CONCURRENT_STREAMS, (long) streams));
        }
    }

    /** Returns how many concurrent streams a connection allows at any time. */
    public int minStreams() {
        return Math.min(first.streams(), later.streams());
    }
}
