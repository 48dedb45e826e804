package dev.pinwheel.etcd.transport.apache;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import org.apache.hc.core5.http2.frame.FrameConsts;
import org.apache.hc.core5.http2.frame.FrameType;
import org.apache.hc.core5.http2.frame.RawFrame;

/**
 * The unsent bytes of an HTTP/2 connection: HttpCore's frames, and those that the adapter adds. Guarded by the lock of
 * the session.
 *
 * <p>HttpCore writes one frame at a time. If the socket is full, it keeps the rest of that frame, and queues later
 * ones. An added frame must not overtake this backlog, so it waits until the backlog has been written.
 */
final class Http2Output {
    private static final int CAPACITY = 16 * 1024;
    private static final int UNASSIGNED_TYPE = 0xff;

    /** A placeholder for when HttpCore requires a frame but we have nothing to send. {@link #write} discards it. */
    static final RawFrame NO_FRAME = new RawFrame(UNASSIGNED_TYPE, 0, 0, null);

    private final WritableByteChannel socket;
    private final ByteArrayOutputStream waiting = new ByteArrayOutputStream();
    private ByteBuffer unsent = ByteBuffer.allocate(CAPACITY);
    private boolean hasBacklog;

    Http2Output(WritableByteChannel socket) {
        this.socket = socket;
    }

    /** Adds a frame after all those that HttpCore has created so far. */
    void add(RawFrame frame) {
        ByteBuffer bytes = ByteBuffer.allocate(FrameConsts.HEAD_LEN + frame.getLength());
        bytes.putInt(frame.getLength() << Byte.SIZE | frame.getType());
        bytes.put((byte) frame.getFlags()).putInt(frame.getStreamId());
        if (frame.getLength() > 0) {
            bytes.put(frame.getPayload());
        }
        waiting.writeBytes(bytes.array());
        insertWaitingFrames();
    }

    /** Returns whether an added frame still waits for HttpCore's backlog. */
    boolean hasWaitingFrames() {
        return waiting.size() > 0;
    }

    /**
     * Moves the adapter's frames into the output buffer, unless HttpCore has a backlog. Must not be called while
     * HttpCore is draining its frame queue.
     */
    void insertWaitingFrames() {
        if (hasBacklog || !hasWaitingFrames()) {
            return;
        }
        if (unsent.remaining() < waiting.size()) {
            unsent = ByteBuffer.allocate(2 * unsent.position() + waiting.size()).put(unsent.flip());
        }
        unsent.put(waiting.toByteArray());
        waiting.reset();
    }

    /**
     * Writes or buffers as much as possible of an HttpCore frame, and returns the number of bytes consumed.
     * {@code source} holds either a whole frame or the remainder of one.
     *
     * @param mayDelay whether the bytes may stay buffered until {@link #flush}
     */
    int write(ByteBuffer source, boolean mayDelay) throws IOException {
        if (!hasBacklog) {
            int type = source.getInt(source.position()) & 0xff;
            if (type == UNASSIGNED_TYPE) {
                source.position(source.limit());
                return FrameConsts.HEAD_LEN;
            }
            if (type == FrameType.DATA.getValue() && source.remaining() > FrameConsts.HEAD_LEN) {
                // Safe here, because HttpCore writes body data only when its frame queue is empty.
                insertWaitingFrames();
            }
        }
        int count = take(source, mayDelay);
        hasBacklog = source.hasRemaining();
        return count;
    }

    private int take(ByteBuffer source, boolean mayDelay) throws IOException {
        if (!mayDelay || source.remaining() > room()) {
            flush();
            if (!hasUnsentBytes()) {
                return socket.write(source);
            }
        }
        int count = Math.min(source.remaining(), room());
        unsent.put(source.slice().limit(count));
        source.position(source.position() + count);
        return count;
    }

    private int room() {
        return Math.max(0, CAPACITY - unsent.position());
    }

    /** Sends as much as the socket takes. */
    void flush() throws IOException {
        if (hasUnsentBytes()) {
            socket.write(unsent.flip());
            unsent.compact();
        }
    }

    boolean hasUnsentBytes() {
        return unsent.position() > 0;
    }
}
