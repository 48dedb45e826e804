package dev.pinwheel.etcd.embedded.wire.http2;

import dev.pinwheel.etcd.embedded.Waits;
import dev.pinwheel.etcd.embedded.request.Header;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** An HTTP/2 client that sends arbitrary frames, and formats the server's frames as strings for assertions. */
public final class FrameClient implements AutoCloseable {
    private static final int MAX_MILLIS = (int) Waits.LIMIT.toMillis();
    private static final byte[] EMPTY = {};

    private final Socket socket;
    private final FrameReader frames;
    private final HpackDecoder headers = new HpackDecoder();

    /** Connects, but sends nothing. */
    public FrameClient(InetSocketAddress server) throws IOException {
        this(new Socket(server.getAddress(), server.getPort()));
    }

    public FrameClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(MAX_MILLIS);
        this.frames = new FrameReader(new BufferedInputStream(socket.getInputStream()));
    }

    /** Connects, exchanges prefaces, and skips the server's first frames. */
    public static FrameClient greeted(InetSocketAddress server, Frame... settings) throws IOException {
        FrameClient client = new FrameClient(server);
        client.greet(settings);
        client.awaitType(Frame.SETTINGS);
        client.send(new Frame(Frame.SETTINGS, Frame.ACK, Frame.CONNECTION, EMPTY));
        return client;
    }

    /** Sends the connection preface, followed by the given SETTINGS frame or an empty one. */
    public void greet(Frame... settings) throws IOException {
        sendBytes(Preface.bytes());
        send(settings.length > 0 ? settings[0] : new Frame(Frame.SETTINGS, 0, Frame.CONNECTION, EMPTY));
    }

    public void sendBytes(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    /** Sends frames in one TCP segment, if they fit. */
    public void send(Frame... several) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (Frame frame : several) {
            bytes.writeBytes(frame.encoded());
        }
        sendBytes(bytes.toByteArray());
    }

    /** Builds the HEADERS frame that starts a gRPC call. Pass extra headers as "name=value". */
    public static Frame call(int stream, String path, String... more) {
        return request(stream, 0, "POST", path, more);
    }

    /** Builds a request's HEADERS frame. The content type is application/grpc unless {@code more} overrides it. */
    public static Frame request(int stream, int flags, String method, String path, String... more) {
        List<Header> fields = new ArrayList<>(List.of(
                new Header(":method", method),
                new Header(":scheme", "http"),
                new Header(":path", path),
                new Header(":authority", "127.0.0.1")));
        if (List.of(more).stream().noneMatch(field -> field.startsWith("content-type="))) {
            fields.add(new Header("content-type", "application/grpc"));
        }
        for (String field : more) {
            fields.add(new Header(field.substring(0, field.indexOf('=')), field.substring(field.indexOf('=') + 1)));
        }
        return new Frame(Frame.HEADERS, Frame.END_HEADERS | flags, stream, HpackEncoder.encode(fields));
    }

    /** Returns a DATA frame with one gRPC message. */
    public static Frame message(int stream, int flags, byte[] message) {
        byte[] payload = ByteBuffer.allocate(5 + message.length)
                .put((byte) 0)
                .putInt(message.length)
                .put(message)
                .array();
        return new Frame(Frame.DATA, flags, stream, payload);
    }

    /** Splits a gRPC message into DATA frames, and sets END_STREAM on the last one. */
    public static Frame[] longMessage(int stream, byte[] message) {
        byte[] payload = message(stream, 0, message).payload();
        int count = (payload.length + Frame.MAX_PAYLOAD - 1) / Frame.MAX_PAYLOAD;
        Frame[] frames = new Frame[count];
        for (int i = 0; i < count; i++) {
            int end = Math.min(payload.length, (i + 1) * Frame.MAX_PAYLOAD);
            byte[] part = Arrays.copyOfRange(payload, i * Frame.MAX_PAYLOAD, end);
            frames[i] = new Frame(Frame.DATA, i == count - 1 ? Frame.END_STREAM : 0, stream, part);
        }
        return frames;
    }

    public Frame next() throws IOException {
        return frames.next();
    }

    /** Waits for a frame of this type, and skips all others. */
    public Frame awaitType(int type) throws IOException {
        Frame frame = next();
        while (frame.type() != type) {
            frame = next();
        }
        return frame;
    }

    /**
     * Waits for the next HEADERS, DATA, RST_STREAM or GOAWAY frame, and describes it with a string such as
     * ":status=200", "data 10" or "reset 8". Appends " end" if the frame has the END_STREAM flag.
     */
    public String answer() throws IOException {
        Frame frame = next();
        while (frame.stream() == Frame.CONNECTION || frame.type() == Frame.WINDOW_UPDATE) {
            if (frame.type() == Frame.GOAWAY) {
                return "goaway " + ByteBuffer.wrap(frame.payload()).getInt(4);
            }
            frame = next();
        }
        String end = frame.hasFlag(Frame.END_STREAM) ? " end" : "";
        return switch (frame.type()) {
            case Frame.HEADERS -> text(frame) + end;
            case Frame.DATA -> "data " + frame.payload().length + end;
            case Frame.RST_STREAM -> "reset " + frame.number();
            default -> throw new IOException("a frame of type " + frame.type());
        };
    }

    /** Decodes a HEADERS frame. HPACK is stateful, so call this for every HEADERS frame, in order. */
    public String text(Frame frame) throws IOException {
        return headers.decode(frame.payload()).stream()
                .map(field -> field.name() + "=" + field.value())
                .collect(Collectors.joining(" "));
    }

    /** Discards all remaining frames, and returns whether the server closed the connection. */
    public boolean isClosed() throws IOException {
        try {
            while (true) {
                next();
            }
        } catch (SocketTimeoutException open) {
            return false;
        } catch (EOFException | java.net.SocketException closed) {
            return true;
        }
    }

    /** Returns true if no frame arrives within the given time. */
    public boolean isSilentFor(int millis) throws IOException {
        socket.setSoTimeout(millis);
        try {
            next();
            return false;
        } catch (SocketTimeoutException silent) {
            return true;
        } finally {
            socket.setSoTimeout(MAX_MILLIS);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
