package dev.pinwheel.etcd.embedded.wire.server;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.wire.http2.ErrorCode;
import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.embedded.wire.http2.FrameParser;
import dev.pinwheel.etcd.embedded.wire.http2.HpackDecoder;
import dev.pinwheel.etcd.embedded.wire.http2.Http2Exception;
import dev.pinwheel.etcd.embedded.wire.http2.PingLimit;
import dev.pinwheel.etcd.embedded.wire.http2.ReceiveWindow;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;

/** Serves the streams of one HTTP/2 connection. */
final class Http2Session implements Session {
    private static final byte[] EMPTY = {};
    private static final Frame SETTINGS_ACK = new Frame(Frame.SETTINGS, Frame.ACK, Frame.CONNECTION, EMPTY);

    private final Connection connection;
    private final Http2Port port;
    private final StreamHandler calls;
    private final StreamHandler requests;
    private final long maxQueued;
    private final FrameParser parser;
    private final HpackDecoder headers;
    private final Http2Output output;
    private final ReceiveWindow window;
    private final PingLimit pings = new PingLimit();
    private final GoAway goAway;
    private final OpenStreams streams = new OpenStreams();
    /** Tasks, such as delivering request data, that are deferred until the client reads more of its responses. */
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    private boolean hasNewSettings;

    /**
     * Creates a session and sends the server's SETTINGS.
     *
     * @param calls handles gRPC calls, and every request on a cleartext connection
     * @param requests handles all other requests
     * @param maxQueued how many response bytes may be queued before the session stops processing request data
     */
    Http2Session(Connection connection, Http2Port port, StreamHandler calls, StreamHandler requests, long maxQueued) {
        this.connection = connection;
        this.port = port;
        this.calls = calls;
        this.requests = requests;
        this.maxQueued = maxQueued;
        this.parser = new FrameParser(port.maxFrame(), port.maxHeaders());
        this.headers = new HpackDecoder(port.maxHeaders());
        this.output = new Http2Output(connection);
        this.window = new ReceiveWindow(port.window());
        this.goAway = new GoAway(output);
        output.send(port.settings());
        if (port.moreForConnection() > 0) {
            output.send(Frame.ofNumbers(Frame.WINDOW_UPDATE, Frame.CONNECTION, port.moreForConnection()));
        }
    }

    Connection connection() {
        return connection;
    }

    Http2Port port() {
        return port;
    }

    @Override
    public void receive(ByteBuffer in) {
        output.delayFlush();
        try {
            Optional<Frame> frame = parser.parse(in);
            while (frame.isPresent() && connection.isOpen()) {
                handle(frame.get());
                frame = parser.parse(in);
            }
        } catch (Http2Exception malformed) {
            String reason = Objects.requireNonNullElse(malformed.getMessage(), "");
            output.send(GoAway.frame(streams.last(), malformed.code(), reason));
            connection.close();
        } finally {
            resumeStreams();
            output.flush();
        }
    }

    @Override
    public void endInput() {
        connection.close();
    }

    @Override
    public boolean isFull() {
        return connection.isOverloaded();
    }

    @Override
    public void proceed() {
        output.flush();
        while (!waiting.isEmpty() && !isCongested()) {
            waiting.remove().run();
        }
    }

    @Override
    public void flush() {
        if (port.hasTls() && goAway.isBegun()) {
            streams.all().forEach(ServerStream::endWithoutStatus);
        }
        output.flush();
        // Needed if we were called from within output.flush(), in which case the call above did nothing.
        output.passFramesOn();
    }

    @Override
    public void goAway() {
        goAway.begin();
    }

    @Override
    public void end() {
        waiting.clear();
        streams.all().forEach(ServerStream::cancel);
    }

    /** Tells the ping limit that the server sent headers or data. */
    void answered() {
        pings.answered();
    }

    void ended(ServerStream stream) {
        streams.remove(stream);
        closeIfDone();
    }

    private void closeIfDone() {
        if (goAway.isComplete() && streams.isEmpty()) {
            connection.close();
        }
    }

    private void handle(Frame frame) throws Http2Exception {
        switch (frame.type()) {
            case Frame.DATA -> receiveData(frame);
            case Frame.HEADERS -> receiveHeaders(frame);
            case Frame.RST_STREAM -> streams.find(frame).ifPresent(ServerStream::cancel);
            case Frame.SETTINGS -> receiveSettings(frame);
            case Frame.PING -> receivePing(frame);
            case Frame.WINDOW_UPDATE -> receiveWindow(frame);
            case Frame.PUSH_PROMISE -> throw new Http2Exception(ErrorCode.PROTOCOL_ERROR, "a push from a client");
            default -> {} // Ignore other frames, such as PRIORITY and extensions.
        }
    }

    private void receiveHeaders(Frame frame) throws Http2Exception {
        List<Header> fields = headers.decode(frame.payload());
        int id = frame.stream();
        boolean isLast = frame.hasFlag(Frame.END_STREAM);
        if (id <= streams.last()) {
            if (isLast) {
                // These are request trailers. No handler needs them, so just end the input.
                streams.find(frame).filter(stream -> !stream.isInputEnded()).ifPresent(this::endInput);
            }
            return;
        }
        streams.open(id);
        if (goAway.isComplete()) {
            return; // Like etcd, ignore streams opened after the final GOAWAY.
        }
        Optional<StreamRequest> request = StreamRequest.of(fields);
        if (request.isEmpty() || streams.isFull()) {
            int code = request.isEmpty() ? ErrorCode.PROTOCOL_ERROR : ErrorCode.REFUSED_STREAM;
            output.send(Frame.ofNumbers(Frame.RST_STREAM, id, code));
            return;
        }
        ServerStream stream = new ServerStream(this, output, id, frame.payload().length);
        streams.add(stream);
        if (isLast) {
            stream.noteInputEnd();
        }
        stream.open(!port.hasTls() || request.get().isGrpc() ? calls : requests, request.get());
        if (isLast) {
            whenResponsesFlow(stream::endInput);
        }
    }

    private void receiveData(Frame frame) throws Http2Exception {
        int size = frame.windowSize();
        Optional<ServerStream> found = streams.find(frame);
        if (size == 0 && !frame.hasFlag(Frame.END_STREAM)) {
            return; // Drop empty frames. Flow control does not limit them, so they could pile up in the queue.
        }
        if (!window.receive(size)) {
            throw new Http2Exception(ErrorCode.FLOW_CONTROL_ERROR, "more data than the connection's window allows");
        }
        if (found.isEmpty()) {
            // The stream ended while this frame was in flight. Discard it, but replenish the connection's window.
            release(window, Frame.CONNECTION, size);
            return;
        }
        ServerStream stream = found.get();
        if (stream.isInputEnded() || !stream.window().receive(size)) {
            stream.reset(stream.isInputEnded() ? ErrorCode.STREAM_CLOSED : ErrorCode.FLOW_CONTROL_ERROR);
        }
        if (frame.hasFlag(Frame.END_STREAM)) {
            stream.noteInputEnd();
        }
        whenResponsesFlow(() -> {
            release(window, Frame.CONNECTION, size);
            if (!stream.isInputEnded() && !stream.hasEnded()) {
                release(stream.window(), stream.id(), size);
            }
            stream.receive(frame.payload());
            if (frame.hasFlag(Frame.END_STREAM)) {
                stream.endInput();
            }
        });
    }

    private void release(ReceiveWindow of, int stream, int bytes) {
        int increment = of.release(bytes);
        if (increment > 0) {
            output.send(Frame.ofNumbers(Frame.WINDOW_UPDATE, stream, increment));
        }
    }

    private void endInput(ServerStream stream) {
        stream.noteInputEnd();
        whenResponsesFlow(stream::endInput);
    }

    /** Returns whether so much response data is queued that streams should stop sending. */
    boolean isCongested() {
        return output.waitingBytes() >= maxQueued;
    }

    /** Runs a task immediately, or defers it until the connection is no longer congested. */
    void whenResponsesFlow(Runnable task) {
        if (waiting.isEmpty() && !isCongested()) {
            task.run();
        } else {
            waiting.add(task);
        }
    }

    private void receiveSettings(Frame frame) throws Http2Exception {
        if (!frame.hasFlag(Frame.ACK)) {
            output.receive(frame);
            output.send(SETTINGS_ACK);
            hasNewSettings = true;
        }
    }

    /**
     * Resumes the streams that new SETTINGS may have unblocked. This visits every stream, so it runs once per read
     * rather than once per frame.
     */
    private void resumeStreams() {
        if (hasNewSettings) {
            hasNewSettings = false;
            streams.all().forEach(ServerStream::resume);
        }
    }

    private void receivePing(Frame frame) throws Http2Exception {
        if (frame.hasFlag(Frame.ACK)) {
            goAway.acknowledge(frame, streams.last());
            closeIfDone();
            return;
        }
        output.send(new Frame(Frame.PING, Frame.ACK, Frame.CONNECTION, frame.payload()));
        if (!port.hasTls() && !pings.allows(System.nanoTime(), !streams.isEmpty())) {
            throw new Http2Exception(ErrorCode.ENHANCE_YOUR_CALM, "too_many_pings");
        }
    }

    private void receiveWindow(Frame frame) throws Http2Exception {
        if (frame.stream() == Frame.CONNECTION) {
            output.receive(frame);
            return;
        }
        Optional<ServerStream> stream = streams.find(frame);
        if (stream.isPresent()) {
            output.receive(frame);
            stream.get().resume();
        }
    }
}
