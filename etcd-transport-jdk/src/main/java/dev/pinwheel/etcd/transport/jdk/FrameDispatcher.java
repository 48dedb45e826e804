package dev.pinwheel.etcd.transport.jdk;

import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.spi.support.StreamEndedException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Dispatches a connection's incoming frames to its streams. Used only by the reading thread. */
final class FrameDispatcher implements FrameReader.Handler {
    private static final int WIDEN_AFTER = ResponseWindows.CONNECTION / 2;

    private final Map<Integer, Stream> streams;
    private final Connection connection;
    private final Output output;
    private final CallerWakeups wakeups;
    private final HeaderDecoder decoder = new HeaderDecoder();
    private final List<Output.Setting> settings = new ArrayList<>(); // From the current SETTINGS frame.
    private int received; // Bytes received since the last connection-level WINDOW_UPDATE.
    private boolean hasSettings;

    FrameDispatcher(Map<Integer, Stream> streams, Connection connection, Output output, CallerWakeups wakeups) {
        this.streams = streams;
        this.connection = connection;
        this.output = output;
        this.wakeups = wakeups;
    }

    /** Returns whether the server's first SETTINGS frame has arrived. */
    boolean hasSettings() {
        return hasSettings;
    }

    @Override
    public void headers(int id, ByteBuffer block, boolean isLast) throws Http2Exception {
        // Decode the block even if its stream is closed, because it may update the HPACK dynamic table.
        HeaderDecoder.Block decoded = decoder.decode(block);
        Stream stream = streams.get(id);
        if (stream != null) {
            stream.headers(decoded, isLast);
            received(stream, isLast);
        }
    }

    @Override
    public void data(int id, ByteBuffer content, int windowBytes, boolean isLast) throws Http2Exception {
        received += windowBytes;
        if (received >= WIDEN_AFTER) {
            output.widen(0, received);
            received = 0;
        }
        Stream stream = streams.get(id);
        if (stream != null) {
            stream.data(content, windowBytes);
            received(stream, isLast);
        }
    }

    private void received(Stream stream, boolean isLast) {
        if (isLast) {
            stream.complete();
            connection.complete(stream);
        }
        wakeups.add(stream);
    }

    @Override
    public void reset(int id, int code) {
        Stream stream = streams.get(id);
        if (stream != null) {
            Kind kind = code == Frames.REFUSED_STREAM && !stream.hasHead() ? Kind.UNPROCESSED : Kind.CONNECTION_LOST;
            String reason = "the server reset the stream with " + Frames.errorName(code);
            connection.fail(stream, new Failure(kind, new StreamEndedException(reason)));
        }
    }

    @Override
    public void setting(int name, long value) {
        settings.add(new Output.Setting(name, value));
    }

    @Override
    public void settingsEnd() throws Http2Exception {
        hasSettings = true;
        output.answerSettings(settings);
        settings.clear();
    }

    @Override
    public void ping(long payload) throws Http2Exception {
        output.answerPing(payload);
    }

    @Override
    public void goAway(int lastStream, int code, String details) {
        String reason = "the server closed the connection with GOAWAY (" + Frames.errorName(code) + ")"
                + (details.isEmpty() ? "" : ": " + ServerText.printable(details));
        connection.goAway(lastStream, new StreamEndedException(reason));
    }

    @Override
    public void windowUpdate(int id, int bytes) throws Http2Exception {
        @Nullable Stream stream = streams.get(id);
        if (id == 0 || stream != null) {
            output.widened(stream, bytes);
        }
    }
}
