package dev.pinwheel.etcd.embedded.wire.server;

import dev.pinwheel.etcd.embedded.wire.http2.ErrorCode;
import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.embedded.wire.http2.Http2Exception;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tracks and limits the open streams of one HTTP/2 connection. Used on the server's thread only. */
final class OpenStreams {
    private static final int MAX = 100_000;
    private static final long MAX_HEADER_BYTES = 64L << 20;

    private final Map<Integer, ServerStream> byId = new HashMap<>();
    private int last;
    /** The total compressed size of the open streams' request headers. */
    private long headerBytes;

    /** Returns the highest stream ID that the client has used. */
    int last() {
        return last;
    }

    /** Validates and records the ID of a new stream. */
    void open(int id) throws Http2Exception {
        if (id % 2 == 0) {
            throw new Http2Exception(ErrorCode.PROTOCOL_ERROR, "a client opened stream " + id);
        }
        last = id;
    }

    /** Returns whether the server should refuse more streams. */
    boolean isFull() {
        return byId.size() >= MAX || headerBytes > MAX_HEADER_BYTES;
    }

    boolean isEmpty() {
        return byId.isEmpty();
    }

    void add(ServerStream stream) {
        byId.put(stream.id(), stream);
        headerBytes += stream.headerBytes();
    }

    void remove(ServerStream stream) {
        byId.remove(stream.id());
        headerBytes -= stream.headerBytes();
    }

    /** Returns a copy, so that the caller can end streams. */
    List<ServerStream> all() {
        return List.copyOf(byId.values());
    }

    /** Returns the stream of a frame; empty if it has ended. */
    Optional<ServerStream> find(Frame frame) throws Http2Exception {
        if (frame.stream() > last) {
            throw new Http2Exception(
                    ErrorCode.PROTOCOL_ERROR, "a frame of type " + frame.type() + " before the stream is open");
        }
        return Optional.ofNullable(byId.get(frame.stream()));
    }
}
