package dev.pinwheel.etcd.embedded.wire.grpc;

import dev.pinwheel.etcd.embedded.Waits;
import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.embedded.wire.http2.FrameReader;
import dev.pinwheel.etcd.embedded.wire.http2.HpackDecoder;
import dev.pinwheel.etcd.embedded.wire.http2.HpackEncoder;
import dev.pinwheel.etcd.embedded.wire.http2.Preface;
import dev.pinwheel.etcd.embedded.wire.http2.SendWindow;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;

/** A plaintext gRPC call with its own connection. Not thread-safe. */
public final class TestCall implements AutoCloseable {
    private static final int STREAM = 1;
    private static final int PREFIX = 5;
    private static final int MAX_MILLIS = (int) Waits.LIMIT.toMillis();
    private static final int CANCEL = 8;
    private static final GrpcStatus DEADLINE_EXCEEDED = new GrpcStatus(4, "");

    private final Socket socket;
    private final PushbackInputStream in;
    private final OutputStream out;
    private final FrameReader frames;
    private final HpackDecoder headers = new HpackDecoder();
    private final SendWindow window = new SendWindow();
    private final Queue<byte[]> messages = new ArrayDeque<>();
    private byte[] rest = {};
    private boolean hasHead;
    private int unacknowledgedSettings = 1;
    private Optional<GrpcStatus> end = Optional.empty();

    private TestCall(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new PushbackInputStream(new BufferedInputStream(socket.getInputStream()));
        this.out = new BufferedOutputStream(socket.getOutputStream());
        this.frames = new FrameReader(in);
    }

    /** Either a response message or the call's final status. */
    public record Received(Optional<byte[]> message, Optional<GrpcStatus> status) {}

    /**
     * Opens a call to a method such as {@code etcdserverpb.KV/Put}. The headers are buffered and sent with the first
     * message, so that the call cannot time out between the two.
     */
    public static TestCall open(URI server, String method, Map<String, String> metadata) throws IOException {
        Socket socket = new Socket(server.getHost(), server.getPort());
        socket.setTcpNoDelay(true);
        TestCall call = new TestCall(socket);
        List<Header> fields = new ArrayList<>(List.of(
                new Header(":method", "POST"),
                new Header(":scheme", "http"),
                new Header(":path", "/" + method),
                new Header(":authority", "localhost"),
                new Header("content-type", "application/grpc"),
                new Header("te", "trailers")));
        metadata.forEach((name, value) -> fields.add(new Header(name, value)));
        call.out.write(Preface.bytes());
        call.write(Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, Integer.MAX_VALUE));
        call.write(Frame.ofNumbers(Frame.WINDOW_UPDATE, Frame.CONNECTION, Integer.MAX_VALUE - 65_535));
        call.write(new Frame(Frame.HEADERS, Frame.END_HEADERS, STREAM, HpackEncoder.encode(fields)));
        return call;
    }

    /** Sends a message, stopping early if the server ends the call. */
    public void send(byte[] message) throws IOException {
        byte[] bytes = ByteBuffer.allocate(PREFIX + message.length)
                .put((byte) 0)
                .putInt(message.length)
                .put(message)
                .array();
        int sent = 0;
        while (sent < bytes.length && end.isEmpty()) {
            int count = (int) Math.min(Math.min(Frame.MAX_PAYLOAD, bytes.length - sent), window.available(STREAM));
            if (count == 0) {
                out.flush();
                receive(frames.next());
            } else {
                write(new Frame(Frame.DATA, 0, STREAM, Arrays.copyOfRange(bytes, sent, sent + count)));
                window.sent(STREAM, count);
                sent += count;
            }
        }
        out.flush();
    }

    /** Half-closes the call. */
    public void finish() throws IOException {
        if (end.isEmpty()) {
            write(new Frame(Frame.DATA, Frame.END_STREAM, STREAM, new byte[0]));
            out.flush();
        }
    }

    public void cancel() throws IOException {
        write(Frame.ofNumbers(Frame.RST_STREAM, STREAM, CANCEL));
        out.flush();
    }

    /**
     * Waits until the server has processed everything sent so far, or the call ends. Responses that arrive in the
     * meantime are queued for {@link #next}.
     */
    public void awaitServer() throws IOException {
        // The server handles frames in order, so a SETTINGS ack shows that it has read all earlier frames. The extra
        // round trips give it time to run any tasks that those frames scheduled.
        for (int round = 0; round < 3 && end.isEmpty(); round++) {
            write(new Frame(Frame.SETTINGS, 0, Frame.CONNECTION, new byte[0]));
            unacknowledgedSettings++;
            while (unacknowledgedSettings > 0 && end.isEmpty()) {
                if (!awaitByte(MAX_MILLIS)) {
                    throw new SocketTimeoutException("the server does not acknowledge settings");
                }
                if (end.isEmpty()) {
                    receive(frames.next());
                }
            }
        }
    }

    /** Waits for the next message or the final status. Returns empty on timeout. */
    public Optional<Received> next(Duration limit) throws IOException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (messages.isEmpty() && end.isEmpty()) {
            long left = Duration.ofNanos(deadline - System.nanoTime()).toMillis();
            if (left <= 0 || !awaitByte((int) left)) {
                return Optional.empty();
            }
            if (end.isEmpty()) {
                receive(frames.next());
            }
        }
        return Optional.of(
                messages.isEmpty()
                        ? new Received(Optional.empty(), end)
                        : new Received(Optional.of(messages.remove()), Optional.empty()));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    private boolean awaitByte(int millis) throws IOException {
        socket.setSoTimeout(millis);
        flushUnlessClosed();
        try {
            int first = in.read();
            if (first < 0) {
                end = Optional.of(new GrpcStatus(14, "the connection has ended"));
            } else {
                in.unread(first);
            }
            return true;
        } catch (SocketTimeoutException silent) {
            return false;
        } catch (SocketException reset) {
            end = Optional.of(new GrpcStatus(14, "the connection has been reset"));
            return true;
        } finally {
            socket.setSoTimeout(MAX_MILLIS);
        }
    }

    private void receive(Frame frame) throws IOException {
        window.received(frame);
        switch (frame.type()) {
            case Frame.SETTINGS, Frame.PING -> {
                if (!frame.hasFlag(Frame.ACK)) {
                    byte[] payload = frame.type() == Frame.PING ? frame.payload() : new byte[0];
                    write(new Frame(frame.type(), Frame.ACK, Frame.CONNECTION, payload));
                    flushUnlessClosed();
                } else if (frame.type() == Frame.SETTINGS) {
                    unacknowledgedSettings--;
                }
            }
            case Frame.DATA -> receiveData(frame.payload());
            case Frame.HEADERS -> receiveHeaders(frame);
            case Frame.RST_STREAM -> {
                if (end.isEmpty()) {
                    end = Optional.of(
                            frame.number() == CANCEL
                                    ? DEADLINE_EXCEEDED
                                    : new GrpcStatus(14, "reset " + frame.number()));
                }
            }
            default -> {}
        }
    }

    private void receiveData(byte[] payload) {
        byte[] all = Arrays.copyOf(rest, rest.length + payload.length);
        System.arraycopy(payload, 0, all, rest.length, payload.length);
        ByteBuffer data = ByteBuffer.wrap(all);
        while (data.remaining() >= PREFIX && data.remaining() - PREFIX >= data.getInt(data.position() + 1)) {
            data.get();
            byte[] message = new byte[data.getInt()];
            data.get(message);
            messages.add(message);
        }
        rest = Arrays.copyOfRange(all, data.position(), all.length);
    }

    private void receiveHeaders(Frame frame) throws IOException {
        List<Header> fields = headers.decode(frame.payload());
        if (frame.hasFlag(Frame.END_STREAM)) {
            String code = value(fields, "grpc-status").orElse("-1");
            String text = value(fields, "grpc-message").orElse("").replace("+", "%2B");
            end = Optional.of(new GrpcStatus(Integer.parseInt(code), URLDecoder.decode(text, StandardCharsets.UTF_8)));
        } else if (hasHead) {
            throw new AssertionError("the server sent response headers twice");
        }
        hasHead = true;
    }

    private static Optional<String> value(List<Header> fields, String name) {
        return fields.stream()
                .filter(field -> field.name().equals(name))
                .map(Header::value)
                .findFirst();
    }

    private void write(Frame frame) throws IOException {
        out.write(frame.encoded());
    }

    private void flushUnlessClosed() throws IOException {
        try {
            out.flush();
        } catch (SocketException closed) {
            // Ignore the failure. Later reads return any remaining data and then report the closed connection.
        }
    }
}
