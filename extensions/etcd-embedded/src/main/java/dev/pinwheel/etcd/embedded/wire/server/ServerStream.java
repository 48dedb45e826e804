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
 * The server's side of one HTTP/2 stream. Writes are ignored once the stream has ended.
 *
 * <p>Call all methods except {@link #run} on the server's thread.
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
    /** Maps each scheduled task to the action that cancels it. */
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

    /** Returns the port's HTTP/2 settings. */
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

    /** Returns whether the connection has so much response data queued that its streams should stop sending. */
    public boolean isConnectionCongested() {
        return session.isCongested();
    }

    /** Runs a task as soon as the connection is not congested. */
    public void whenConnectionReady(Runnable task) {
        session.whenResponsesFlow(task);
    }

    /** Sends an HPACK header block, which must not use the dynamic table. */
    public void sendHeaders(byte[] block) {
        if (!ended && trailers == null) {
            hasHeaders = true;
            session.answered();
            output.sendHeaders(id, block, false);
        }
    }

    /**
     * Queues body data, to be sent when flow control allows. Takes ownership of the array.
     *
     * @param onSent called once all of the data has been handed to the connection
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

    /** Ends the response once all queued data has been sent. */
    public void end() {
        end(NO_TRAILERS);
    }

    /**
     * Ends the response with trailers once all queued data has been sent. The HPACK block must not use the dynamic
     * table.
     */
    public void end(byte[] block) {
        if (!ended && trailers == null) {
            trailers = block;
            if (data.size() == 0) {
                sendEnd(block);
            }
        }
    }

    /** Aborts the stream immediately with RST_STREAM, discarding any queued data. */
    public void reset(int errorCode) {
        if (!ended) {
            output.send(Frame.ofNumbers(Frame.RST_STREAM, id, errorCode));
            close();
        }
    }

    /** Resumes sending data that was blocked by the stream's flow-control window. */
    void resume() {
        output.resume(this);
    }

    /** Returns whether the last DATA frame ends the stream. */
    boolean endsWithData() {
        return trailers != null && trailers.length == 0;
    }

    /** Called when the data queue has drained. Finishes the response if {@link #end} has been called. */
    void dataSent() {
        byte[] last = trailers;
        if (last != null && last.length == 0) {
            finish();
        } else if (last != null) {
            sendEnd(last);
        }
    }

    /** Called for each DATA frame sent, to update the ping limit. */
    void noteDataSent() {
        session.answered();
    }

    /** Passes the request to the handler, which returns the listener for its body. */
    void open(StreamHandler handler, StreamRequest request) {
        guarded(() -> listener = handler.open(request, this));
    }

    boolean hasEnded() {
        return ended;
    }

    /** Returns whether the client has half-closed the stream. */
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

    /** Ends the stream cleanly but without trailers, as Go's server does when it shuts down. */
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

    /** Closes the stream. Like etcd, sends RST_STREAM with NO_ERROR if the client is still sending. */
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
