package dev.pinwheel.etcd.embedded.wire.http2;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Parses frames incrementally, however the input is split. Strips padding and priority fields, and merges CONTINUATION
 * frames into their HEADERS frame. Not thread-safe. Do not use it after an exception.
 */
public final class FrameParser {
    private static final int PRIORITY_LENGTH = 5;

    private final int maxPayload;
    private final int maxHeaders;
    private final ByteBuffer header = ByteBuffer.allocate(Frame.HEADER_LENGTH);
    private @Nullable ByteBuffer payload;
    private @Nullable HeaderBlock block;

    /**
     * Creates a parser.
     *
     * @param maxPayload limit for the payload of one frame
     * @param maxHeaders limit for a HEADERS frame with all its CONTINUATION frames
     */
    public FrameParser(int maxPayload, int maxHeaders) {
        this.maxPayload = maxPayload;
        this.maxHeaders = maxHeaders;
    }

    /** Returns the next frame, or empty if more input is needed. */
    public Optional<Frame> parse(ByteBuffer in) throws Http2Exception {
        while (fill(header, in)) {
            ByteBuffer body = payload == null ? ByteBuffer.allocate(length()) : payload;
            payload = body;
            if (!fill(body, in)) {
                return Optional.empty();
            }
            Frame frame = new Frame(header.get(3), header.get(4), header.getInt(5) & Integer.MAX_VALUE, body.array());
            header.clear();
            payload = null;
            Optional<Frame> complete = complete(frame);
            if (complete.isPresent()) {
                return complete;
            }
        }
        return Optional.empty();
    }

    /** Returns the minimum number of bytes needed to complete the next frame. */
    int missing() {
        return payload == null ? header.remaining() : payload.remaining();
    }

    private static boolean fill(ByteBuffer target, ByteBuffer in) {
        int count = Math.min(target.remaining(), in.remaining());
        target.put(target.position(), in, in.position(), count);
        target.position(target.position() + count);
        in.position(in.position() + count);
        return !target.hasRemaining();
    }

    private int length() throws Http2Exception {
        int length = header.getInt(0) >>> 8;
        if (length > maxPayload) {
            throw new Http2Exception(
                    ErrorCode.FRAME_SIZE_ERROR, "a frame of " + length + " bytes; at most " + maxPayload + " may come");
        }
        return length;
    }

    private Optional<Frame> complete(Frame frame) throws Http2Exception {
        HeaderBlock open = block;
        boolean isContinuation = frame.type() == Frame.CONTINUATION;
        if (isContinuation != (open != null) || (open != null && frame.stream() != open.headers.stream())) {
            throw new Http2Exception(
                    ErrorCode.PROTOCOL_ERROR, "a frame of type " + frame.type() + " in the wrong place");
        }
        if (open != null) {
            open.add(frame.payload());
        } else if (frame.type() == Frame.HEADERS && !frame.hasFlag(Frame.END_HEADERS)) {
            open = new HeaderBlock(withoutPadding(frame), maxHeaders);
            block = open;
        } else {
            return Optional.of(checked(withoutPadding(frame)));
        }
        if (!frame.hasFlag(Frame.END_HEADERS)) {
            return Optional.empty();
        }
        block = null;
        return Optional.of(open.joined());
    }

    private static Frame withoutPadding(Frame frame) throws Http2Exception {
        if (frame.type() != Frame.DATA && frame.type() != Frame.HEADERS) {
            return frame;
        }
        byte[] payload = frame.payload();
        int start = frame.hasFlag(Frame.PADDED) ? 1 : 0;
        int end = payload.length;
        if (start == 1 && end > 0) {
            end -= payload[0] & 0xff;
        }
        if (frame.type() == Frame.HEADERS && frame.hasFlag(Frame.HAS_PRIORITY)) {
            start += PRIORITY_LENGTH;
        }
        if (start > end) {
            throw new Http2Exception(ErrorCode.PROTOCOL_ERROR, "more padding than payload");
        }
        if (start == 0 && end == payload.length) {
            return frame;
        }
        byte[] content = Arrays.copyOfRange(payload, start, end);
        return new Frame(frame.type(), frame.flags(), frame.stream(), content, payload.length - content.length);
    }

    /** Checks that the frame's length and stream ID are valid for its type. */
    private static Frame checked(Frame frame) throws Http2Exception {
        int length = frame.payload().length;
        boolean hasLength = switch (frame.type()) {
            case Frame.PRIORITY -> length == PRIORITY_LENGTH;
            case Frame.RST_STREAM, Frame.WINDOW_UPDATE -> length == Integer.BYTES;
            case Frame.SETTINGS -> frame.hasFlag(Frame.ACK) ? length == 0 : length % Frame.SETTING_LENGTH == 0;
            case Frame.PING -> length == Long.BYTES;
            case Frame.GOAWAY -> length >= Long.BYTES;
            default -> true;
        };
        if (!hasLength) {
            throw new Http2Exception(
                    ErrorCode.FRAME_SIZE_ERROR, "a frame of type " + frame.type() + " with " + length + " bytes");
        }
        boolean hasStream = switch (frame.type()) {
            case Frame.DATA, Frame.HEADERS, Frame.PRIORITY, Frame.RST_STREAM, Frame.PUSH_PROMISE ->
                frame.stream() != Frame.CONNECTION;
            case Frame.SETTINGS, Frame.PING, Frame.GOAWAY -> frame.stream() == Frame.CONNECTION;
            default -> true;
        };
        if (!hasStream) {
            throw new Http2Exception(
                    ErrorCode.PROTOCOL_ERROR, "a frame of type " + frame.type() + " on stream " + frame.stream());
        }
        return frame;
    }

    /** A HEADERS frame whose CONTINUATION frames are still arriving. */
    private static final class HeaderBlock {
        final Frame headers;
        private final int max;
        private byte[] bytes;
        private int size;
        private int frames = 1;

        HeaderBlock(Frame headers, int max) {
            this.headers = headers;
            this.max = max;
            this.bytes = headers.payload();
            this.size = bytes.length;
        }

        void add(byte[] more) throws Http2Exception {
            frames++;
            // Include the frame headers in the limit, so that a flood of empty frames also hits it.
            if (size + more.length > max - frames * Frame.HEADER_LENGTH) {
                throw new Http2Exception(ErrorCode.COMPRESSION_ERROR, "headers of more than " + max + " bytes");
            }
            if (size + more.length > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, size + more.length));
            }
            System.arraycopy(more, 0, bytes, size, more.length);
            size += more.length;
        }

        Frame joined() {
            byte[] payload = Arrays.copyOf(bytes, size);
            return new Frame(Frame.HEADERS, headers.flags() | Frame.END_HEADERS, headers.stream(), payload);
        }
    }
}
