package dev.pinwheel.etcd.embedded.wire.server;

import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The HTTP/2 settings of an etcd client port. They depend on TLS, because etcd uses grpc-go's own server for cleartext
 * and Go's HTTP/2 server for TLS.
 */
public record Http2Port(EtcdVersion release, boolean hasTls) {
    private static final long MAX_UNSIGNED = 0xffff_ffffL;
    private static final int DEFAULT_WINDOW = 65_535;
    private static final int MEBIBYTE = 1 << 20;

    /** Returns the SETTINGS that the server sends first. */
    Frame settings() {
        Map<Integer, Long> settings = new LinkedHashMap<>();
        settings.put(Frame.MAX_FRAME_SIZE, (long) maxFrame());
        if (hasTls) {
            settings.put(Frame.MAX_CONCURRENT_STREAMS, release == EtcdVersion.V3_7 ? Integer.MAX_VALUE : MAX_UNSIGNED);
            settings.put(Frame.MAX_HEADER_LIST_SIZE, (long) maxHeaders());
            settings.put(Frame.INITIAL_WINDOW_SIZE, (long) window());
        } else if (release == EtcdVersion.V3_4) {
            settings.put(Frame.MAX_CONCURRENT_STREAMS, MAX_UNSIGNED);
        }
        return Frame.ofSettings(settings);
    }

    int maxFrame() {
        return hasTls ? MEBIBYTE : Frame.MAX_PAYLOAD;
    }

    int maxHeaders() {
        return hasTls ? MEBIBYTE + 320 : 16 * MEBIBYTE;
    }

    /** Returns the initial receive window, which is the same for each stream and for the connection. */
    int window() {
        return hasTls ? MEBIBYTE : DEFAULT_WINDOW;
    }

    /** Returns the increment of the connection-level WINDOW_UPDATE that follows the SETTINGS, or 0 if none is sent. */
    int moreForConnection() {
        return window() - DEFAULT_WINDOW;
    }
}
