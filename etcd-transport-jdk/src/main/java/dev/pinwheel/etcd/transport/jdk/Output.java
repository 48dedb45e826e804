package dev.pinwheel.etcd.transport.jdk;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pinwheel.etcd.spi.HttpRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a connection sends. Any thread adds frames. One thread at a time writes them, also those that others add
 * meanwhile. Nothing blocks: what the socket does not take at once, the thread that reads the connection sends later.
 * Thread-safe.
 */
final class Output {
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII);
    private static final int CONNECTION_WINDOW = 1 << 30;

    /** More answers to pings and settings than this may not wait, because the server does not read them. */
    private static final int MAX_ANSWERS = 1_000;

    /** If more bytes than this wait when a request is cancelled, the server has stopped reading. */
    private static final int MAX_UNREAD = 32 * 1024 * 1024;

    private final Map<Integer, Stream> streams;
    private final Runnable whenFull;

    // Guarded by this.
    private final HeaderEncoder headers;
    private final RequestBodies bodies = new RequestBodies();
    private FrameBuffer pending = new FrameBuffer();
    private FrameBuffer leaving = new FrameBuffer();
    private boolean isWriting;
    private boolean isReady; // The server's settings are known.
    private boolean isClosed;
    private int nextStream = 1;
    private long maxStreams = Long.MAX_VALUE;
    private int answers;
    private int pongs;

    private volatile @Nullable Wire wire;
    private ByteBuffer content = leaving.content(); // Only for the thread that writes.

    /**
     * Creates an output.
     *
     * @param streams the open streams; {@link #open} adds to them
     * @param whenFull called when the socket takes no more bytes. Then {@link #resume} must follow as soon as it does
     */
    Output(boolean isTls, Map<Integer, Stream> streams, Runnable whenFull) {
        this.headers = new HeaderEncoder(isTls);
        this.streams = streams;
        this.whenFull = whenFull;
    }

    /** Sends the client's preface. */
    void begin(Wire connected) {
        synchronized (this) {
            wire = connected;
            pending.put(PREFACE, 0, PREFACE.length);
            int settings = pending.begin(Frames.SETTINGS, 0, 0);
            pending.setting(Frames.ENABLE_PUSH, 0);
            pending.setting(Frames.INITIAL_WINDOW_SIZE, Stream.WINDOW);
            pending.setting(Frames.MAX_HEADER_LIST_SIZE, HeaderDecoder.MAX_LIST);
            pending.end(settings);
            pending.frame(Frames.WINDOW_UPDATE, 0, CONNECTION_WINDOW);
        }
        flush();
    }

    /**
     * Adds a request. {@link #flush} sends it.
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
        stream.startOn(connection);
        streams.put(id, stream);
        HttpRequest request = stream.request;
        if (!request.hasOpenBody()) {
            request.body().filter(body -> body.length > 0).ifPresent(body -> stream.body.add(body, true));
        }
        boolean isEmpty = !request.hasOpenBody() && !stream.body.hasUnsent();
        int frame = pending.begin(Frames.HEADERS, isEmpty ? Frames.END_STREAM : 0, id);
        headers.encode(request, pending);
        pending.endBlock(frame, id);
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
    void send(Stream stream, byte[] data, boolean isLast) {
        synchronized (this) {
            boolean isWaiting = stream.body.hasUnsent();
            stream.body.add(data, isLast);
            if (!isWaiting) {
                bodies.send(stream.body, pending);
            }
        }
        flush();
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
        pending.frame(Frames.WINDOW_UPDATE, stream, bytes);
    }

    synchronized void answerPing(long payload) throws Http2Exception {
        countAnswer();
        pongs++;
        pending.pong(payload);
    }

    private void countAnswer() throws Http2Exception {
        if (++answers > MAX_ANSWERS) {
            throw new Http2Exception("the server sends pings or settings, and does not read the answers");
        }
    }

    // What the server allows.

    synchronized void apply(int setting, long value) throws Http2Exception {
        switch (setting) {
            case Frames.HEADER_TABLE_SIZE -> headers.limit(value);
            case Frames.MAX_CONCURRENT_STREAMS -> maxStreams = value;
            case Frames.INITIAL_WINDOW_SIZE -> bodies.resize(value, streams.values());
            default -> {
                // The client sends neither large frames nor long headers.
            }
        }
    }

    /** Confirms the settings. Requests are allowed from then on. */
    synchronized void answerSettings() throws Http2Exception {
        countAnswer();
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

    /** Sends the frames that wait, unless another thread does it. */
    void flush() {
        flush(0);
    }

    /** Sends the frames that wait if they are more than answers to pings. */
    void flushUnlessPings() {
        flush(FrameBuffer.PONG_LENGTH);
    }

    private void flush(int mayWait) {
        Wire to = wire;
        synchronized (this) {
            if (isWriting || to == null || (pending.size() <= pongs * mayWait && !to.needsWrite())) {
                return;
            }
            isWriting = true;
        }
        if (streams.size() > 1) {
            letOthersAdd();
        }
        writePending(to);
    }

    /** One write is cheaper than several. Only speed depends on this. */
    @SuppressWarnings("ThreadPriorityCheck")
    private static void letOthersAdd() {
        Thread.yield();
    }

    /** Goes on after {@code whenFull}. */
    void resume() {
        Wire to = wire;
        if (to != null && write(to)) {
            writePending(to);
        }
    }

    /** Writes until nothing is left, also what others add meanwhile. */
    private void writePending(Wire to) {
        boolean goesOn = takePending(to);
        while (goesOn) {
            goesOn = write(to) && takePending(to);
        }
    }

    private synchronized boolean takePending(Wire to) {
        leaving.clear();
        isWriting = pending.size() > 0 || to.needsWrite();
        if (isWriting) {
            FrameBuffer full = pending;
            pending = leaving;
            leaving = full;
            content = full.content();
            answers = 0;
            pongs = 0;
        }
        return isWriting;
    }

    /** Returns false if the socket takes no more. */
    private boolean write(Wire to) {
        boolean isWritten = false;
        try {
            isWritten = to.write(content);
        } catch (IOException broken) {
            // The thread that reads finds the end of the connection, after what the server has sent.
        } catch (RuntimeException | Error broken) { // Such as a lack of memory. Some bytes may have left.
            close(to);
        }
        if (!isWritten) {
            whenFull.run();
        }
        return isWritten;
    }

    private static void close(Wire broken) {
        try {
            broken.channel().close();
        } catch (IOException alreadyBroken) {
            // It is closed now.
        }
    }
}
