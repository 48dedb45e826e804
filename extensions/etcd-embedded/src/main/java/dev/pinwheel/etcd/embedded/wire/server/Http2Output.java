package dev.pinwheel.etcd.embedded.wire.server;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.embedded.wire.http2.Http2Exception;
import dev.pinwheel.etcd.embedded.wire.http2.SendWindow;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Writes one connection's outgoing frames, batching them to save system calls. DATA frames are subject to flow control,
 * and streams are served round-robin.
 */
final class Http2Output {
    private static final int BATCH = 128 * 1024;
    private static final int SMALL = 4_096;

    private final Connection connection;
    private final SendWindow window = new SendWindow();
    /** The streams that have data to send and are not blocked by their own flow-control window. */
    private final Queue<ServerStream> ready = new ArrayDeque<>();

    private final Queue<Runnable> onSent = new ArrayDeque<>();
    private ByteArrayOutputStream frames = new ByteArrayOutputStream(SMALL);
    private long waitingBytes;
    private boolean awaitsFlush;
    private boolean isFlushing;

    Http2Output(Connection connection) {
        this.connection = connection;
    }

    void send(Frame frame) {
        send(frame.type(), frame.flags(), frame.stream(), frame.payload(), 0, frame.payload().length);
        requestFlush();
    }

    /** Sends a header block, in several frames if it is long. */
    void sendHeaders(int stream, byte[] block, boolean endsStream) {
        int type = Frame.HEADERS;
        int flags = endsStream ? Frame.END_STREAM : 0;
        int sent = 0;
        while (block.length - sent > Frame.MAX_PAYLOAD) {
            send(type, flags, stream, block, sent, Frame.MAX_PAYLOAD);
            sent += Frame.MAX_PAYLOAD;
            type = Frame.CONTINUATION;
            flags = 0;
        }
        send(type, flags | Frame.END_HEADERS, stream, block, sent, block.length - sent);
        requestFlush();
    }

    /** Queues a part of a body. */
    void sendData(ServerStream stream, byte[] bytes, Runnable whenSent) {
        stream.data().add(bytes, whenSent);
        waitingBytes += bytes.length;
        resume(stream);
    }

    /** Schedules a stream for sending if it has queued data. */
    void resume(ServerStream stream) {
        if (stream.data().size() > 0 && !stream.data().isInTurn()) {
            stream.data().setInTurn(true);
            ready.add(stream);
            requestFlush();
        }
    }

    /** Forgets a stream that has ended. */
    void drop(ServerStream stream) {
        waitingBytes -= stream.data().size();
        stream.data().clear();
        window.ended(stream.id());
    }

    /** Returns the number of queued body bytes across all streams. */
    long waitingBytes() {
        return waitingBytes;
    }

    /** Updates the flow-control windows from a WINDOW_UPDATE or SETTINGS frame. */
    void receive(Frame frame) throws Http2Exception {
        window.received(frame);
    }

    /** Sends as much as flow control and the connection's write queue allow. */
    void flush() {
        if (isFlushing) {
            return; // Reentrant call: the loop below is already running.
        }
        isFlushing = true;
        try {
            do {
                sendBodies();
                passFramesOn();
                for (Runnable sent = onSent.poll(); sent != null; sent = onSent.poll()) {
                    sent.run();
                }
            } while (frames.size() > 0 || canSendBodies());
        } finally {
            isFlushing = false;
            awaitsFlush = false;
        }
    }

    /** Suspends automatic flushing, so that frames are batched until the caller invokes {@link #flush}. */
    void delayFlush() {
        awaitsFlush = true;
    }

    private void requestFlush() {
        if (!awaitsFlush && !isFlushing) {
            awaitsFlush = true;
            connection.loop().runLater(() -> connection.perform(this::flush));
        }
    }

    private boolean canSendBodies() {
        return !ready.isEmpty() && window.ofConnection() > 0 && connection.isOpen() && !connection.isCongested();
    }

    /** Passes the collected frames to the connection. */
    void passFramesOn() {
        if (frames.size() > 0) {
            byte[] batch = frames.toByteArray();
            if (batch.length > SMALL) {
                frames = new ByteArrayOutputStream(SMALL); // Idle connections should not keep large buffers.
            } else {
                frames.reset();
            }
            connection.send(batch);
        }
    }

    private void sendBodies() {
        while (frames.size() < BATCH && canSendBodies()) {
            ServerStream stream = ready.remove();
            sendData(stream);
            if (stream.data().size() == 0) {
                stream.data().setInTurn(false);
                stream.dataSent();
            } else if (window.ofConnection() <= 0 || window.available(stream.id()) > 0) {
                ready.add(stream);
            } else {
                stream.data().setInTurn(false); // Blocked until the client enlarges the stream's window.
            }
        }
    }

    private void sendData(ServerStream stream) {
        StreamData data = stream.data();
        int count = (int) Math.min(Math.min(Frame.MAX_PAYLOAD, data.size()), window.available(stream.id()));
        if (count > 0) {
            boolean endsStream = count == data.size() && stream.endsWithData();
            sendHeader(Frame.DATA, endsStream ? Frame.END_STREAM : 0, stream.id(), count);
            data.moveTo(frames, count, onSent);
            window.sent(stream.id(), count);
            stream.noteDataSent();
            waitingBytes -= count;
        }
    }

    private void send(int type, int flags, int stream, byte[] bytes, int from, int count) {
        sendHeader(type, flags, stream, count);
        frames.write(bytes, from, count);
    }

    private void sendHeader(int type, int flags, int stream, int length) {
        frames.write(length >>> 16);
        frames.write(length >>> 8);
        frames.write(length);
        frames.write(type);
        frames.write(flags);
        frames.write(stream >>> 24);
        frames.write(stream >>> 16);
        frames.write(stream >>> 8);
        frames.write(stream);
    }
}
