package dev.pinwheel.etcd.transport.apache;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpConnection;
import org.apache.hc.core5.http2.H2Error;
import org.apache.hc.core5.http2.config.H2Param;
import org.apache.hc.core5.http2.frame.FrameConsts;
import org.apache.hc.core5.http2.frame.FrameFlag;
import org.apache.hc.core5.http2.frame.FrameType;
import org.apache.hc.core5.http2.frame.RawFrame;
import org.apache.hc.core5.http2.impl.nio.H2StreamListener;

/**
 * Reads the frames of one connection, and corrects those that HttpCore would misunderstand. HttpCore shows each frame
 * to its listener before it acts on it, and both share the bytes. Used only by the connection's I/O thread, except
 * {@link #maxStreams} and {@link #lastStream}.
 */
final class Http2Frames implements H2StreamListener {
    static final int MAX_FRAME = 16 * 1024;
    private static final int SETTING = 6; // Two bytes for the name and four for the value.

    private final Set<Integer> unanswered = new HashSet<>();
    private final Queue<Integer> refused = new ArrayDeque<>();
    private final Queue<Integer> unconfirmed = new ArrayDeque<>(List.of(0)); // HttpCore's own settings end no stream.
    private long bytes;
    private boolean isWithinHeaders;
    private int opened;
    private volatile int maxStreams;
    private volatile OptionalInt lastStream = OptionalInt.empty();

    /** Returns how many streams the server allows at a time, or 0 as long as that is unknown. */
    int maxStreams() {
        return maxStreams;
    }

    /** Returns the last id of the server's GOAWAY, if it has sent one. Then it accepts no more streams. */
    OptionalInt lastStream() {
        return lastStream;
    }

    /** Returns the stream that was opened since the last call, or 0 if there is none. */
    int takeOpened() {
        int stream = opened;
        opened = 0;
        return stream;
    }

    /** Forgets a stream. Returns whether its response had not ended yet. */
    boolean removeUnanswered(int stream) {
        return unanswered.remove(stream);
    }

    /** Takes a stream for refused as soon as the server confirms the settings that are now being sent. */
    void refuseWhenConfirmed(int stream) {
        unconfirmed.add(stream);
    }

    /** Removes and returns a stream that the server has refused. */
    OptionalInt pollRefused() {
        Integer stream = refused.poll();
        return stream == null ? OptionalInt.empty() : OptionalInt.of(stream);
    }

    /** Returns whether HttpCore, which has received this many bytes, now expects a new frame of any type. */
    boolean isBetweenFrames(long received) {
        return bytes == received && !isWithinHeaders;
    }

    @Override
    public void onFrameInput(HttpConnection connection, int stream, RawFrame frame) {
        bytes += FrameConsts.HEAD_LEN + frame.getLength();
        ByteBuffer payload = frame.getPayload();
        if (frame.isType(FrameType.SETTINGS) && frame.isFlagSet(FrameFlag.ACK)) {
            readConfirmation();
        } else if (frame.isType(FrameType.SETTINGS)) {
            readSettings(payload == null ? ByteBuffer.allocate(0) : payload);
        } else if (frame.isType(FrameType.GOAWAY) && payload != null) {
            readGoAway(payload);
        } else if (frame.isType(FrameType.HEADERS) || frame.isType(FrameType.CONTINUATION)) {
            isWithinHeaders = !frame.isFlagSet(FrameFlag.END_HEADERS);
        }
        boolean isLast = frame.isFlagSet(FrameFlag.END_STREAM) || frame.isType(FrameType.RST_STREAM);
        if (isLast) {
            unanswered.remove(stream);
        }
    }

    private void readConfirmation() {
        Integer stream = unconfirmed.poll();
        if (stream != null && stream > 0) {
            refused.add(stream);
        }
    }

    private void readSettings(ByteBuffer payload) {
        int streams = maxStreams == 0 ? Integer.MAX_VALUE : maxStreams;
        for (int at = payload.position(); at + SETTING <= payload.limit(); at += SETTING) {
            int name = payload.getShort(at);
            int value = payload.getInt(at + 2);
            if (name == H2Param.MAX_CONCURRENT_STREAMS.getCode()) {
                streams = value < 0 ? Integer.MAX_VALUE : Math.max(1, value);
                payload.putInt(at + 2, streams); // HttpCore reads etcd's 2^32-1 as -1, and fails.
            } else if (name == H2Param.MAX_FRAME_SIZE.getCode()) {
                payload.putInt(at + 2, MAX_FRAME); // HttpCore allocates a buffer of this size; etcd allows 1 MiB.
            }
        }
        maxStreams = streams;
    }

    /**
     * The server completes the streams up to the one that it names, and has not processed the others. HttpCore would
     * wait for all of them, or end all if there is an error code.
     */
    private void readGoAway(ByteBuffer payload) {
        int lastProcessed = payload.getInt(payload.position()) & Integer.MAX_VALUE;
        lastStream = OptionalInt.of(lastProcessed);
        unanswered.stream().filter(stream -> stream > lastProcessed).forEach(refused::add);
        payload.putInt(payload.position() + 4, H2Error.NO_ERROR.getCode());
    }

    @Override
    public void onHeaderOutput(HttpConnection connection, int stream, List<? extends Header> headers) {
        opened = stream;
        unanswered.add(stream);
    }

    @Override
    public void onFrameOutput(HttpConnection connection, int stream, RawFrame frame) {}

    @Override
    public void onHeaderInput(HttpConnection connection, int stream, List<? extends Header> headers) {}

    @Override
    public void onInputFlowControl(HttpConnection connection, int stream, int delta, int size) {}

    @Override
    public void onOutputFlowControl(HttpConnection connection, int stream, int delta, int size) {}
}
