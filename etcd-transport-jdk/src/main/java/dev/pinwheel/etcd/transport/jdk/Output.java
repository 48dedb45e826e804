package dev.pinwheel.etcd.transport.jdk;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pinwheel.etcd.spi.HttpRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a connection sends. Any thread adds frames, and a {@link SocketWriter} takes them. Thread-safe. */
final class Output {
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII);

    /** More answers to pings and settings than this may not wait, because the server does not read them. */
    private static final int MAX_ANSWERS = 1_000;

    /**
     * If more bytes than this wait when a request is cancelled, the server has stopped reading. Only headers and resets
     * can pile up like that: {@link RequestBodies} holds the bodies back.
     */
    private static final int MAX_UNREAD = 8 * 1024 * 1024;

    private final Map<Integer, Stream> streams;

    // Guarded by this.
    private final HeaderEncoder headers;
    private final ResponseWindows windows;
    private final RequestBodies bodies = new RequestBodies();
    private final PingAcks pingAcks = new PingAcks();
    private FrameBuffer pending = new FrameBuffer();
    private FrameBuffer leaving = new FrameBuffer();
    private boolean isWriting;
    private boolean isReady; // The server's settings are known.
    private boolean isClosed;
    private int nextStream = 1;
    private long maxStreams = Long.MAX_VALUE;
    private int answers;

    /**
     * Creates an output.
     *
     * @param streams the open streams; {@link #open} and {@link #remove} change them
     */
    Output(boolean isTls, int bodyLimit, Map<Integer, Stream> streams) {
        this.headers = new HeaderEncoder(isTls);
        this.windows = new ResponseWindows(bodyLimit);
        this.streams = streams;
    }

    /** Adds the client's preface. */
    synchronized void begin() {
        pending.put(PREFACE, 0, PREFACE.length);
        int settings = pending.begin(Frames.SETTINGS, 0, 0);
        pending.setting(Frames.ENABLE_PUSH, 0);
        pending.setting(Frames.INITIAL_WINDOW_SIZE, windows.initial());
        pending.setting(Frames.MAX_HEADER_LIST_SIZE, HeaderDecoder.MAX_LIST);
        pending.end(settings);
        pending.frame(Frames.WINDOW_UPDATE, 0, ResponseWindows.CONNECTION);
    }

    /** Returns whether the server's settings have arrived, and allow a stream. */
    synchronized boolean allowsStreams() {
        return isReady && maxStreams > 0;
    }

    /**
     * Adds a request.
     *
     * @return false if this connection takes no more requests, now or for ever
     */
    synchronized boolean open(Stream stream, Connection connection) {
        if (!isReady || isClosed || streams.size() >= maxStreams || nextStream < 0) {
            return false;
        }
        int id = nextStream;
        nextStream += 2;
        bodies.begin(stream.body, id);
        stream.startOn(connection, windows.beforeHeaders(stream, streams.values(), pending));
        streams.put(id, stream);
        HttpRequest request = stream.request;
        if (!request.hasOpenBody()) {
            request.body().filter(body -> body.length > 0).ifPresent(body -> stream.body.add(body, true));
        }
        boolean isEmpty = !request.hasOpenBody() && !stream.body.hasUnsent();
        int frame = pending.begin(Frames.HEADERS, isEmpty ? Frames.END_STREAM : 0, id);
        headers.encode(request, pending);
        pending.endBlock(frame, id);
        windows.afterHeaders(stream, pending);
        if (isEmpty) {
            stream.body.sentWithHeaders();
        } else {
            bodies.send(stream.body, pending);
        }
        return true;
    }

    /** Returns whether the connection has had as many requests as HTTP/2 allows: a billion, half a day of load. */
    synchronized boolean isUsedUp() {
        return nextStream < 0;
    }

    /** Adds a part of an open request. */
    synchronized void send(Stream stream, byte[] data, boolean isLast) {
        boolean isWaiting = stream.body.hasUnsent();
        stream.body.add(data, isLast);
        if (!isWaiting) {
            bodies.send(stream.body, pending);
        }
    }

    /** What ends a stream. */
    enum End {
        RESPONSE,
        CANCELLATION,
        FAILURE
    }

    /**
     * Ends a stream, drops what is left of its request, and resets it if the server still counts it as open. That is
     * one step, so that no request takes the stream's place before the reset.
     *
     * @return false if the stream had ended already
     */
    synchronized boolean remove(Stream stream, End end) {
        if (!streams.remove(stream.body.stream, stream)) {
            return false;
        }
        bodies.drop(stream.body);
        if (end == End.CANCELLATION || (end == End.RESPONSE && !stream.body.isSent())) {
            pending.frame(Frames.RST_STREAM, stream.body.stream, Frames.CANCEL);
        }
        return true;
    }

    /** Returns whether so much waits that the server must have stopped reading. */
    synchronized boolean isUnread() {
        return pending.size() > MAX_UNREAD;
    }

    /** Lets the server send more bytes, on a stream or, with 0, on the whole connection. */
    synchronized void widen(int stream, int bytes) {
        if (stream == 0 || streams.containsKey(stream)) { // Another thread may have reset it meanwhile.
            pending.frame(Frames.WINDOW_UPDATE, stream, bytes);
        }
    }

    synchronized void answerPing(long payload) throws Http2Exception {
        countAnswer();
        pingAcks.answer(payload, System.nanoTime(), pending);
    }

    /** Returns whether the answer to a ping is held back, until a later call of {@link #beginWriting}. */
    synchronized boolean holdsPingAck() {
        return pingAcks.isHolding();
    }

    private void countAnswer() throws Http2Exception {
        if (++answers > MAX_ANSWERS) {
            throw new Http2Exception("the server sends pings or settings, and does not read the answers");
        }
    }

    // What the server allows.

    record Setting(int name, long value) {}

    private void apply(int setting, long value) throws Http2Exception {
        switch (setting) {
            case Frames.HEADER_TABLE_SIZE -> headers.limit(value);
            case Frames.MAX_CONCURRENT_STREAMS -> maxStreams = value;
            case Frames.INITIAL_WINDOW_SIZE -> bodies.resize(value, streams.values());
            default -> {
                // The client sends neither large frames nor long headers.
            }
        }
    }

    /**
     * Applies and confirms settings. That is one step, because a server may insist on the old ones until it has read
     * the confirmation. Requests are allowed from then on.
     */
    synchronized void answerSettings(List<Setting> settings) throws Http2Exception {
        countAnswer();
        for (Setting setting : settings) {
            apply(setting.name(), setting.value());
        }
        pending.end(pending.begin(Frames.SETTINGS, Frames.ACK, 0));
        isReady = true;
        bodies.sendBlocked(pending);
    }

    /** The server accepts more bytes, on a stream or, with null, on the whole connection. */
    synchronized void widened(@Nullable Stream stream, int bytes) throws Http2Exception {
        if (stream == null) {
            bodies.widen(bytes);
        } else {
            bodies.widen(stream.body, bytes);
        }
        bodies.sendBlocked(pending);
    }

    // Sending.

    /** Takes no more requests. */
    synchronized void close() {
        isClosed = true;
    }

    /** Takes no more requests if no stream is open. Returns whether that is so. */
    synchronized boolean closeIfIdle() {
        isClosed |= streams.isEmpty();
        return streams.isEmpty();
    }

    /** Returns whether several streams are open. */
    boolean isShared() {
        return streams.size() > 1;
    }

    /** Makes the caller the writer, unless there is one or nothing to write. It must call {@link #take} then. */
    synchronized boolean beginWriting(boolean pingAcksMayWait, Wire to) {
        if (pingAcks.isHolding()) {
            pingAcks.releaseIfDue(System.nanoTime(), bodies.isBlocked(), pending);
        }
        int mayWait = pingAcksMayWait ? pingAcks.waitingBytes() : 0;
        if (isWriting || (pending.size() <= mayWait && !to.needsWrite())) {
            return false;
        }
        isWriting = true;
        return true;
    }

    /** Gives the writer the next frames, after it has written the last. With null, it is no longer the writer. */
    synchronized @Nullable ByteBuffer take(Wire to) {
        leaving.clear();
        isWriting = pending.size() > 0 || to.needsWrite();
        if (!isWriting) {
            return null;
        }
        FrameBuffer full = pending;
        pending = leaving;
        leaving = full;
        answers = 0;
        pingAcks.taken();
        bodies.refill(pending);
        return full.content();
    }
}
