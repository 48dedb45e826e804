package dev.pinwheel.etcd.embedded.wire.server;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.wire.http2.ErrorCode;
import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.embedded.wire.http2.HpackEncoder;
import dev.pinwheel.etcd.embedded.wire.http2.ReceiveWindow;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The server's side of one HTTP/2 stream. Sends nothing after its end.
 *
 * <p>Call all methods but {@link #run} on the server's thread.
 */
public final class ServerStream {
    private static final byte[] NO_TRAILERS = {};
    private static final byte[] STATUS_200 = HpackEncoder.encode(List.of(new Header(":status", "200")));

    private final Http2Session session;
    private final Http2Output output;
    private final int id;
    private final int headerBytes;
    private final ReceiveWindow window;
    private final StreamData data = new StreamData();
    private @Nullable StreamListener listener;
    private byte @Nullable [] trailers;
    private boolean hasHeaders;
    private boolean inputEnded;
    private boolean ended;
    /** How to cancel each scheduled task. */
    private final Map<Runnable, Runnable> timers = new HashMap<>();

    ServerStream(Http2Session session, Http2Output output, int id, int headerBytes) {
        this.session = session;
        this.output = output;
        this.id = id;
        this.headerBytes = headerBytes;
        this.window = new ReceiveWindow(session.port().window());
    }

    int id() {
        return id;
    }

    /** Returns the size of the request's compressed headers. */
    int headerBytes() {
        return headerBytes;
    }

    ReceiveWindow window() {
        return window;
    }

    StreamData data() {
        return data;
    }

    public ServerConnection connection() {
        return session.connection();
    }

    /** Returns how the port speaks HTTP/2. */
    public Http2Port port() {
        return session.port();
    }

    /** Runs a task on the server's thread, unless the connection is closed by then. Thread-safe. */
    public void run(Runnable task) {
        session.connection().perform(task);
    }

    /** Runs a task after a delay, unless the stream has ended by then. */
    public void schedule(Duration delay, Runnable task) {
        if (!ended) {
            Runnable once = () -> run(task);
            Runnable cancel = session.connection().loop().startTimer(delay, () -> {
                timers.remove(once);
                once.run();
            });
            timers.put(once, cancel);
        }
    }

    /** Returns whether the client reads so slowly that the streams of its connection should send nothing more. */
    public boolean isConnectionCongested() {
        return session.isCongested();
    }

    /** Runs a task as soon as the connection is not congested. */
    public void whenConnectionReady(Runnable task) {
        session.whenResponsesFlow(task);
    }

    /** Sends headers: a block of HPACK that uses no dynamic table. */
    public void sendHeaders(byte[] block) {
        if (!ended && trailers == null) {
            hasHeaders = true;
            session.answered();
            output.sendHeaders(id, block, false);
        }
    }

    /**
     * Sends a part of the body when the client's windows allow it. Takes over the array.
     *
     * @param onSent called when the part no longer waits for a window
     */
    public void sendData(byte[] bytes, Runnable onSent) {
        if (ended || trailers != null) {
            return;
        }
        if (bytes.length == 0) {
            onSent.run();
            return;
        }
        output.sendData(this, bytes, onSent);
    }

    /** Ends the response after all data. */
    public void end() {
        end(NO_TRAILERS);
    }

    /** Ends the response after all data with trailers: a block of HPACK that uses no dynamic table. */
    public void end(byte[] block) {
        if (!ended && trailers == null) {
            trailers = block;
            if (data.size() == 0) {
                sendEnd(block);
            }
        }
    }

    /** Ends the stream at once with RST_STREAM. Data that waits is lost. */
    public void reset(int errorCode) {
        if (!ended) {
            output.send(Frame.ofNumbers(Frame.RST_STREAM, id, errorCode));
            close();
        }
    }

    /** Sends data that had to wait for the stream's window. */
    void resume() {
        output.resume(this);
    }

    /** Returns whether the last DATA frame ends the stream. */
    boolean endsWithData() {
        return trailers != null && trailers.length == 0;
    }

    /** Notes that a frame has taken the last data. */
    void dataSent() {
        byte[] last = trailers;
        if (last != null && last.length == 0) {
            finish();
        } else if (last != null) {
            sendEnd(last);
        }
    }

    /** Notes that a frame has taken data. */
    void noteDataSent() {
        session.answered();
    }

    /** Lets the handler open the request. */
    void open(StreamHandler handler, StreamRequest request) {
        guarded(() -> listener = handler.open(request, this));
    }

    boolean hasEnded() {
        return ended;
    }

    /** Returns whether the client has ended its side. */
    boolean isInputEnded() {
        return inputEnded;
    }

    void noteInputEnd() {
        inputEnded = true;
    }

    void receive(byte[] bytes) {
        StreamListener open = listener;
        if (!ended && open != null) {
            guarded(() -> open.data(bytes));
        }
    }

    void endInput() {
        StreamListener open = listener;
        if (!ended && open != null) {
            guarded(open::endInput);
        }
    }

    /** Handles a reset by the client or the end of the connection. */
    void cancel() {
        if (!ended) {
            close();
            StreamListener open = listener;
            if (open != null) {
                session.connection().loop().protect(open::cancelled);
            }
        }
    }

    /** Ends the response in a valid way but without trailers, as Go's server does when it shuts down. */
    void endWithoutStatus() {
        if (hasHeaders) {
            output.send(new Frame(Frame.DATA, Frame.END_STREAM, id, NO_TRAILERS));
        } else {
            output.sendHeaders(id, STATUS_200, true);
        }
        cancel();
    }

    private void sendEnd(byte[] block) {
        if (ended) {
            return;
        }
        session.answered();
        if (block.length == 0) {
            output.send(new Frame(Frame.DATA, Frame.END_STREAM, id, block));
        } else {
            output.sendHeaders(id, block, true);
        }
        finish();
    }

    /** Like etcd, tells a client that is still sending to stop. */
    private void finish() {
        if (!ended && !inputEnded) {
            output.send(Frame.ofNumbers(Frame.RST_STREAM, id, ErrorCode.NO_ERROR));
        }
        close();
    }

    private void close() {
        if (!ended) {
            ended = true;
            timers.values().forEach(Runnable::run);
            timers.clear();
            output.drop(this);
            session.ended(this);
        }
    }

    private void guarded(Runnable callback) {
        try {
            callback.run();
        } catch (RuntimeException | Error failure) {
            session.connection().loop().report(failure);
            if (!ended) {
                output.send(Frame.ofNumbers(Frame.RST_STREAM, id, ErrorCode.INTERNAL_ERROR));
                cancel();
            }
        }
    }
}
