package dev.pinwheel.etcd.transport.jdk.fuzz;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A server model that strictly checks every client frame against RFC 9113.
 *
 * <p>A setting takes effect when the client acknowledges it. After the server ends a stream, frames for that stream may
 * still be in flight, so they are tolerated until the client acknowledges a later PING.
 */
final class StrictServer {
    static final int HEADER_TABLE_SIZE = 1;
    private static final int ENABLE_PUSH = 2;
    private static final int DEFAULT_WINDOW = 65_535;

    final TreeMap<Integer, ServerStream> streams = new TreeMap<>();
    private final List<Call> calls;
    private final RequestHeaders headers = new RequestHeaders();
    private final ByteArrayOutputStream block = new ByteArrayOutputStream();
    private @Nullable Frame blockStart;

    private final Deque<Map<Integer, Long>> unacknowledged = new ArrayDeque<>();
    private boolean hasClientSettings;
    private long maxStreams = Long.MAX_VALUE;
    private long maxFrame = Frame.MAX_PAYLOAD;
    private long requestStreamWindow = DEFAULT_WINDOW;
    private long responseStreamWindow = DEFAULT_WINDOW;
    long requestWindow = DEFAULT_WINDOW;
    long responseWindow = DEFAULT_WINDOW;

    long pings;
    long pingAcks;
    int lastStream = Integer.MAX_VALUE;
    private long goAwayKnownAtPing = Long.MAX_VALUE;

    StrictServer(List<Call> calls) {
        this.calls = calls;
    }

    static void require(boolean isKept, String rule) {
        if (!isKept) {
            throw new AssertionError("the client breaks the rule: " + rule);
        }
    }

    boolean hasGoneAway() {
        return goAwayKnownAtPing != Long.MAX_VALUE;
    }

    /** Records a frame that the server sent. */
    void sent(Frame frame) {
        switch (frame.type()) {
            case Frame.SETTINGS -> {
                if (!frame.hasFlag(Frame.ACK)) {
                    unacknowledged.add(frame.settings());
                }
            }
            case Frame.PING -> pings++;
            case Frame.GOAWAY -> {
                lastStream = frame.number();
                goAwayKnownAtPing = Math.min(goAwayKnownAtPing, pings + 1);
                streams.tailMap(lastStream, false).values().forEach(this::reset);
            }
            case Frame.RST_STREAM -> reset(stream(frame));
            case Frame.WINDOW_UPDATE -> {
                if (frame.stream() == Frame.CONNECTION) {
                    requestWindow += frame.number();
                } else {
                    stream(frame).requestWindow += frame.number();
                }
            }
            case Frame.DATA, Frame.HEADERS -> {
                ServerStream stream = stream(frame);
                int bytes = frame.type() == Frame.DATA ? frame.payload().length : 0;
                responseWindow -= bytes;
                stream.responseWindow -= bytes;
                if (frame.hasFlag(Frame.END_STREAM)) {
                    stream.isResponseEnded = true;
                    stream.endKnownAtPing = pings + 1;
                }
            }
            default -> {}
        }
    }

    private void reset(ServerStream stream) {
        stream.isResetByServer = true;
        stream.endKnownAtPing = Math.min(stream.endKnownAtPing, pings + 1);
    }

    /** Checks a frame that the client sent. */
    void received(Frame frame) {
        int type = frame.type();
        require(frame.payload().length <= maxFrame, "a frame has at most MAX_FRAME_SIZE");
        require(hasClientSettings || (type == Frame.SETTINGS && frame.flags() == 0), "settings come first");
        require((blockStart != null) == (type == Frame.CONTINUATION), "nothing interrupts a header block");
        switch (type) {
            case Frame.SETTINGS -> settings(frame);
            case Frame.PING -> {
                require(frame.flags() == Frame.ACK && frame.stream() == 0 && pingAcks < pings, "an ack answers a ping");
                require(ByteBuffer.wrap(frame.payload()).getLong() == pingAcks++, "acks of pings come in order");
            }
            case Frame.HEADERS, Frame.CONTINUATION -> headers(frame);
            case Frame.DATA -> data(frame, usable(frame));
            case Frame.RST_STREAM -> {
                require(frame.payload().length == Integer.BYTES, "a reset has four bytes");
                usable(frame).isResetByClient = true;
            }
            case Frame.WINDOW_UPDATE -> windowUpdate(frame);
            default -> require(false, "the client needs no frame of type " + type);
        }
    }

    private ServerStream stream(Frame frame) {
        return requireNonNull(streams.get(frame.stream()), "a frame for a stream that was never opened");
    }

    private ServerStream usable(Frame frame) {
        ServerStream stream = stream(frame);
        require(!stream.isResetByClient, "no frame of type " + frame.type() + " follows a reset");
        require(pingAcks < stream.endKnownAtPing, "no frame of type " + frame.type() + " follows the end of a stream");
        return stream;
    }

    private void settings(Frame frame) {
        require(frame.stream() == Frame.CONNECTION, "settings are for the connection");
        if (frame.hasFlag(Frame.ACK)) {
            require(frame.payload().length == 0 && !unacknowledged.isEmpty(), "settings are acknowledged once");
            unacknowledged.remove().forEach(this::apply);
            return;
        }
        require(hasClientSettings || frame.settings().getOrDefault(ENABLE_PUSH, 1L) == 0, "pushes are turned off");
        hasClientSettings = true;
        long size = frame.settings().getOrDefault(Frame.INITIAL_WINDOW_SIZE, responseStreamWindow);
        require(size <= Integer.MAX_VALUE, "a window has at most 31 bits");
        streams.values().forEach(stream -> stream.responseWindow += size - responseStreamWindow);
        responseStreamWindow = size;
    }

    private void apply(int name, long value) {
        switch (name) {
            case HEADER_TABLE_SIZE -> headers.limit((int) value);
            case Frame.MAX_CONCURRENT_STREAMS -> maxStreams = value;
            case Frame.MAX_FRAME_SIZE -> maxFrame = value;
            case Frame.INITIAL_WINDOW_SIZE -> {
                streams.values().forEach(stream -> stream.requestWindow += value - requestStreamWindow);
                requestStreamWindow = value;
            }
            default -> {}
        }
    }

    boolean isEverythingAcknowledged() {
        return unacknowledged.isEmpty();
    }

    private void headers(Frame frame) {
        Frame start = blockStart == null ? frame : blockStart;
        require(frame.stream() == start.stream(), "a header block stays on its stream");
        block.writeBytes(frame.payload());
        blockStart = frame.hasFlag(Frame.END_HEADERS) ? null : start;
        if (blockStart == null) {
            open(start, headers.decode(block.toByteArray(), calls));
            block.reset();
        }
    }

    private void open(Frame start, Call call) {
        int id = start.stream();
        require(id % 2 == 1 && (streams.isEmpty() || id > streams.lastKey()), "stream ids are odd, and grow");
        require(pingAcks < goAwayKnownAtPing, "no stream follows a GOAWAY");
        require(streams.values().stream().filter(ServerStream::isOpen).count() < maxStreams, "MAX_CONCURRENT_STREAMS");
        require(streams.values().stream().noneMatch(other -> other.call == call), "a request is sent once");
        ServerStream stream = new ServerStream(id, call);
        stream.requestWindow = requestStreamWindow;
        stream.responseWindow = responseStreamWindow;
        streams.put(id, stream);
        endRequest(start, stream);
        if (id > lastStream) {
            reset(stream);
        }
    }

    private void data(Frame frame, ServerStream stream) {
        int length = frame.payload().length;
        require(!stream.isRequestEnded, "no data follows the end of a request");
        require(length > 0 || frame.hasFlag(Frame.END_STREAM), "only the last DATA is empty: proxies count the others");
        require(length == 0 || length <= requestWindow, "data fits the window of the connection");
        require(length == 0 || length <= stream.requestWindow, "data fits the window of its stream");
        require(
                ByteBuffer.wrap(frame.payload()).equals(Content.of(stream.call.number, stream.requestBytes, length)),
                "the data is the request's");
        requestWindow -= length;
        stream.requestWindow -= length;
        stream.requestBytes += length;
        endRequest(frame, stream);
    }

    private static void endRequest(Frame frame, ServerStream stream) {
        if (frame.hasFlag(Frame.END_STREAM)) {
            stream.isRequestEnded = true;
            require(
                    stream.call.isRequestEnded && stream.requestBytes == stream.call.requestBytes,
                    "a request ends after its last byte");
        }
    }

    private void windowUpdate(Frame frame) {
        require(frame.payload().length == Integer.BYTES && frame.number() > 0, "a window grows by at least one byte");
        if (frame.stream() == Frame.CONNECTION) {
            responseWindow += frame.number();
            require(responseWindow <= Integer.MAX_VALUE, "a window has at most 31 bits");
        } else {
            ServerStream stream = usable(frame);
            stream.responseWindow += frame.number();
            require(stream.responseWindow <= Client.MAX_HELD, "a window bounds the memory of its response");
        }
    }
}
