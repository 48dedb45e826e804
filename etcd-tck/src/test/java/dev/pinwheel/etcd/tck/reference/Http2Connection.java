package dev.pinwheel.etcd.tck.reference;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.embedded.wire.http2.FrameReader;
import dev.pinwheel.etcd.embedded.wire.http2.HpackDecoder;
import dev.pinwheel.etcd.embedded.wire.http2.HpackEncoder;
import dev.pinwheel.etcd.embedded.wire.http2.SendWindow;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.spi.support.SerialExchange;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.IndexingEncoder;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The client side of an HTTP/2 connection. One thread connects and reads, and another writes. Everything else runs on
 * the event loop.
 */
final class Http2Connection {
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII);
    private static final int WINDOW = 1 << 20;
    private static final int DEFAULT_WINDOW = 65_535;
    private static final int WIDE_WINDOW = 1 << 30;
    private static final int REFUSED_STREAM = 7;
    private static final int MAX_FRAMES_OF_A_GUARD = 200;

    private final Origin origin;
    private final TransportConfig config;
    private final Loop loop;
    private final Flaws flaws;
    private final Socket socket = new Socket();
    private final ExecutorService writer; // A separate thread, so that a full socket cannot block the event loop.
    private final AtomicLong queuedBytes = new AtomicLong();
    private final HpackDecoder headers = new HpackDecoder();
    private final IndexingEncoder indexing = new IndexingEncoder();
    private final SendWindow window = new SendWindow();
    private final Map<Integer, Http2Stream> streams = new TreeMap<>();
    private final Set<Integer> forgotten = new HashSet<>();
    private @Nullable OutputStream out; // Null until the connection is made.
    private @Nullable Deadline eviction;
    private long maxStreams = Long.MAX_VALUE;
    private long frameSize = Frame.MAX_PAYLOAD;
    private int lostPlaces;
    private int guardedFrames;
    private long initialWindow = DEFAULT_WINDOW;
    private byte[] sharedBuffer = {};
    private int nextStream = 1;
    private final long started = System.nanoTime();
    private boolean hasSettings;
    private int unacknowledgedSettings;
    private boolean isLeaving;
    private boolean hasGoAway;
    private boolean isAbandoned;

    Http2Connection(Origin origin, TransportConfig config, Loop loop, Flaws flaws) {
        this.origin = origin;
        this.config = config;
        this.loop = loop;
        this.flaws = flaws;
        this.writer = Executors.newSingleThreadExecutor(config.threads());
        config.threads().newThread(this::connectAndRead).start();
    }

    private void connectAndRead() {
        try (socket) {
            Socket connected = Http2Socket.connect(socket, origin, config, flaws);
            OutputStream to = connected.getOutputStream();
            loop.execute(() -> begin(to));
            FrameReader frames = new FrameReader(connected.getInputStream());
            while (true) {
                Frame frame = frames.next();
                loop.execute(() -> dispatch(frame));
            }
        } catch (IOException ended) {
            loop.execute(() -> end(ended));
        }
    }

    private void dispatch(Frame frame) {
        if (flaws.has(Flaw.STOPS_READING_WHILE_A_WRITE_IS_BLOCKED) && !writer.isShutdown()) {
            writer.execute(() -> loop.execute(() -> received(frame)));
        } else {
            received(frame);
        }
    }

    void onQueuedRequestAborted() {
        if (flaws.has(Flaw.RESETS_THE_STREAM_OF_A_QUEUED_REQUEST)) {
            cancel(nextStream);
        }
    }

    boolean accepts(Origin wanted) {
        return origin.equals(wanted) && !isLeaving && streams.size() + lostPlaces < maxStreams;
    }

    boolean countsTowardLimitOf(Origin wanted) {
        return origin.equals(wanted) && (!hasGoAway || flaws.has(Flaw.KEEPS_REQUESTS_QUEUED_AFTER_GOAWAY));
    }

    /** Wraps a complete request body in a buffer for sending. */
    ByteBuffer buffer(byte[] body) {
        return flaws.has(Flaw.REUSES_THE_BUFFER_OF_A_WAITING_BODY) ? inSharedBuffer(body) : ByteBuffer.wrap(body);
    }

    ByteBuffer responseBuffer(byte[] chunk) {
        return flaws.has(Flaw.REUSES_ITS_BUFFER_OVER_HTTP2) ? inSharedBuffer(chunk) : ByteBuffer.wrap(chunk);
    }

    private ByteBuffer inSharedBuffer(byte[] body) {
        if (sharedBuffer.length < body.length) {
            sharedBuffer = new byte[body.length];
        }
        return ByteBuffer.wrap(sharedBuffer).put(body).flip();
    }

    void leaveIfReplacedBy(Http2Connection other) {
        if (other.origin.replaces(origin, flaws)) {
            isLeaving = true;
            if (streams.isEmpty()) {
                close();
            }
        }
    }

    /** Returns whether new streams must wait for SETTINGS. The wait is short, because it cannot be cancelled. */
    boolean awaitsSettings(Origin wanted) {
        boolean isNew = System.nanoTime() - started < TimeUnit.MILLISECONDS.toNanos(800);
        return accepts(wanted) && !hasSettings && isNew && !flaws.has(Flaw.OPENS_STREAMS_BEFORE_THE_SETTINGS);
    }

    /** Returns whether the connection failed before the server's SETTINGS frame arrived. */
    boolean hasFailedToConnect() {
        return isEnded() && !hasSettings && !isAbandoned;
    }

    boolean isEnded() {
        return socket.isClosed();
    }

    boolean isConnected() {
        return out != null;
    }

    Http2Stream open(HttpRequest request, SerialExchange exchange) {
        if (eviction != null) {
            eviction.cancel();
        }
        acknowledgeSettings();
        Http2Stream stream = new Http2Stream(nextStream, this, request, exchange, loop, flaws);
        streams.put(nextStream, stream);
        if (flaws.has(Flaw.ENDS_SILENT_STREAMS)) {
            loop.schedule(this::close, Duration.ofSeconds(5));
        }
        nextStream += 2;
        if (isConnected()) {
            stream.sendHead();
        }
        return stream;
    }

    private void begin(OutputStream to) {
        out = to;
        write(PREFACE);
        boolean isSmall = flaws.has(Flaw.HAS_SMALL_WINDOWS);
        send(Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, isSmall ? DEFAULT_WINDOW : WINDOW));
        widen(Frame.CONNECTION, windowOfConnection() - DEFAULT_WINDOW);
        streams.values().forEach(Http2Stream::sendHead);
        if (flaws.has(Flaw.PINGS_IDLE_CONNECTIONS)) {
            ping();
        }
    }

    private int windowOfConnection() {
        if (flaws.has(Flaw.SHARES_ONE_WINDOW)) {
            return WINDOW;
        }
        return flaws.has(Flaw.LEAKS_THE_WINDOW_OF_CANCELLED_STREAMS) ? 32 * WINDOW : WIDE_WINDOW;
    }

    private void ping() {
        send(new Frame(Frame.PING, 0, Frame.CONNECTION, new byte[8]));
        loop.schedule(this::ping, Duration.ofMillis(200));
    }

    private void received(Frame frame) {
        if (flaws.has(Flaw.CLOSES_THE_CONNECTION_AFTER_CANCEL) && isAbandoned && socket.isClosed()) {
            return; // Drop the frame. A response that arrived just before the close would hide the flaw.
        }
        try {
            boolean lowersWindow = hasSettings
                    && frame.type() == Frame.SETTINGS
                    && frame.settings().getOrDefault(Frame.INITIAL_WINDOW_SIZE, Long.MAX_VALUE) < DEFAULT_WINDOW;
            if (!lowersWindow || !flaws.has(Flaw.IGNORES_A_LOWER_WINDOW)) {
                window.received(frame);
            }
            if (frame.type() == Frame.SETTINGS && flaws.has(Flaw.WIDENS_ONLY_NEW_STREAMS)) {
                undoWidening(frame);
            }
        } catch (ProtocolException malformed) {
            end(malformed);
        }
        if (isFlood(frame)) {
            end(new ProtocolException("too many frames of type " + frame.type()));
            return;
        }
        if (isWronglyRejected(frame)) {
            end(new ProtocolException("unexpected frame of type " + frame.type()));
            return;
        }
        switch (frame.type()) {
            case Frame.SETTINGS -> settingsReceived(frame);
            case Frame.WINDOW_UPDATE -> streams.values().forEach(Http2Stream::sendBody);
            case Frame.PING -> pingReceived(frame);
            case Frame.GOAWAY -> leave(frame.number());
            case Frame.DATA, Frame.HEADERS, Frame.RST_STREAM -> receivedForStream(frame);
            default -> {}
        }
    }

    private boolean isWronglyRejected(Frame frame) {
        return switch (frame.type()) {
            case Frame.SETTINGS ->
                (flaws.has(Flaw.REJECTS_UNKNOWN_SETTINGS)
                                && frame.settings().keySet().stream()
                                        .anyMatch(name -> name > Frame.MAX_HEADER_LIST_SIZE))
                        || (flaws.has(Flaw.ENDS_STREAMS_AT_A_LIMIT_OF_ZERO)
                                && frame.settings().getOrDefault(Frame.MAX_CONCURRENT_STREAMS, 1L) == 0);
            case Frame.PING -> hasGoAway && flaws.has(Flaw.REJECTS_A_PING_WHILE_DRAINING);
            default -> (frame.type() & 0xff) > Frame.CONTINUATION && flaws.has(Flaw.REJECTS_UNKNOWN_FRAMES);
        };
    }

    private boolean isFlood(Frame frame) {
        if ((frame.type() == Frame.RST_STREAM && flaws.has(Flaw.LIMITS_RESETS))
                || (frame.type() == Frame.PING && flaws.has(Flaw.LIMITS_PINGS))) {
            guardedFrames++;
        }
        return guardedFrames > MAX_FRAMES_OF_A_GUARD;
    }

    private void undoWidening(Frame settings) throws ProtocolException {
        long announced = settings.settings().getOrDefault(Frame.INITIAL_WINDOW_SIZE, initialWindow);
        int added = (int) (announced - initialWindow);
        initialWindow = announced;
        if (hasSettings && added > 0) {
            for (int stream : streams.keySet()) {
                // sent() also shrinks the connection window, so restore that window afterwards.
                window.sent(stream, added);
                window.received(Frame.ofNumbers(Frame.WINDOW_UPDATE, Frame.CONNECTION, added));
            }
        }
    }

    private void settingsReceived(Frame frame) {
        if (!frame.hasFlag(Frame.ACK)) {
            hasSettings = true;
            if (flaws.has(Flaw.IGNORES_A_LOWER_FRAME_SIZE)) {
                frameSize = Math.max(frameSize, frame.settings().getOrDefault(Frame.MAX_FRAME_SIZE, frameSize));
            }
            long limit = frame.settings().getOrDefault(Frame.MAX_CONCURRENT_STREAMS, maxStreams);
            maxStreams = flaws.has(Flaw.READS_THE_STREAM_LIMIT_AS_SIGNED) ? (int) limit : limit;
            unacknowledgedSettings++;
            if (!streams.isEmpty() || !flaws.has(Flaw.DELAYS_SETTINGS_ACKS_WHILE_IDLE)) {
                acknowledgeSettings();
            }
            streams.values().forEach(Http2Stream::sendBody);
        }
    }

    private void acknowledgeSettings() {
        for (; unacknowledgedSettings > 0; unacknowledgedSettings--) {
            send(new Frame(Frame.SETTINGS, Frame.ACK, Frame.CONNECTION, new byte[0]));
        }
    }

    private void pingReceived(Frame frame) {
        if (!frame.hasFlag(Frame.ACK) && !flaws.has(Flaw.IGNORES_PINGS)) {
            send(new Frame(Frame.PING, Frame.ACK, Frame.CONNECTION, frame.payload()));
        }
    }

    /** Handles GOAWAY: streams that the server has accepted continue, and the others fail. */
    private void leave(int lastStream) {
        if (isLeaving && flaws.has(Flaw.IGNORES_A_SECOND_GOAWAY)) {
            return;
        }
        isLeaving = true;
        hasGoAway = true;
        int last = flaws.has(Flaw.ENDS_ALL_STREAMS_AT_GOAWAY) ? 0 : lastStream;
        if (!flaws.has(Flaw.IGNORES_GOAWAY)) {
            streams.values().stream()
                    .filter(stream -> stream.id() > last)
                    .toList()
                    .forEach(stream -> stream.failAfterGoAway(new IOException("the server is shutting down")));
        }
    }

    private void receivedForStream(Frame frame) {
        boolean isData = frame.type() == Frame.DATA;
        if (isData && !flaws.widensOnDelivery()) {
            widen(Frame.CONNECTION, frame.windowSize());
        }
        if (flaws.has(Flaw.SKIPS_LATE_TRAILERS)
                && frame.hasFlag(Frame.END_STREAM)
                && !streams.containsKey(frame.stream())) {
            return;
        }
        // Decode headers even for closed streams, to keep the HPACK table in sync.
        List<Header> fields = frame.type() == Frame.HEADERS ? decoded(frame) : List.of();
        Http2Stream stream = streams.get(frame.stream());
        if (stream == null) {
            if (forgotten.contains(frame.stream())) {
                end(new ProtocolException("a frame for an unknown stream"));
            }
            return;
        }
        if (frame.type() == Frame.RST_STREAM) {
            if (flaws.has(Flaw.KEEPS_THE_PLACE_OF_A_RESET_STREAM)) {
                lostPlaces++;
            }
            stream.fail(
                    frame.number() == REFUSED_STREAM ? Kind.UNPROCESSED : Kind.CONNECTION_LOST,
                    new IOException(
                            flaws.has(Flaw.CALLS_A_RESET_A_LOST_CONNECTION)
                                    ? "the connection has ended"
                                    : "the server has reset the stream with code " + frame.number()));
            return;
        }
        if (isData) {
            widen(frame.stream(), frame.padding());
            stream.dataReceived(
                    flaws.has(Flaw.DELIVERS_PADDING)
                            ? Arrays.copyOf(frame.payload(), frame.windowSize())
                            : frame.payload());
        } else {
            stream.headersReceived(fields);
        }
        if (frame.hasFlag(Frame.END_STREAM)) {
            stream.endReceived();
        }
    }

    private List<Header> decoded(Frame frame) {
        try {
            List<Header> fields = headers.decode(frame.payload());
            return flaws.has(Flaw.SORTS_HEADERS_OVER_HTTP2)
                    ? fields.stream().sorted(Comparator.comparing(Header::name)).toList()
                    : fields;
        } catch (ProtocolException malformed) {
            end(malformed);
            return List.of();
        }
    }

    /** Tells the server that a stream is cancelled. */
    void cancel(int stream) {
        isAbandoned = true;
        Frame reset = Frame.ofNumbers(Frame.RST_STREAM, stream, Http2Peer.CANCEL);
        if (flaws.has(Flaw.RESETS_CANCELLED_STREAMS_LATE)) {
            loop.schedule(() -> send(reset), Duration.ofMillis(20));
        } else if (!isBlocked(stream) || !flaws.has(Flaw.DROPS_THE_RESET_OF_A_BLOCKED_UPLOAD)) {
            send(reset);
        }
        if (flaws.has(Flaw.ENDS_THE_CONNECTION_FOR_A_LATE_FRAME)) {
            loop.schedule(() -> forgotten.add(stream), Duration.ofSeconds(1));
        }
        if (!hasSettings && flaws.has(Flaw.CANCELS_A_SHARED_CONNECT)) {
            close();
        }
    }

    /** Removes a finished stream. If it was the last one, closes the connection or starts the idle timer. */
    void ended(int stream) {
        streams.remove(stream);
        boolean isIdle = streams.isEmpty() || flaws.has(Flaw.STARTS_THE_IDLE_TIMER_AFTER_EACH_STREAM);
        if (streams.isEmpty() && (isLeaving || !isConnected())) {
            close();
        } else if (isIdle && !config.connectionIdleTimeout().isZero()) {
            eviction = loop.schedule(this::close, config.connectionIdleTimeout());
        }
    }

    private void end(IOException why) {
        close();
        Kind kind = isConnected() ? Kind.CONNECTION_LOST : kindBeforeConnected(why);
        if (flaws.has(Flaw.FORGETS_A_BLOCKED_UPLOAD_ON_CONNECTION_LOSS)
                || (why instanceof EOFException && flaws.has(Flaw.FORGETS_A_BLOCKED_UPLOAD_AT_END_OF_INPUT))) {
            streams.keySet().removeIf(this::isBlocked);
        }
        if (flaws.has(Flaw.REPORTS_A_BACKLOGGED_CONNECTION_AS_UNSENT)
                && streams.keySet().stream().anyMatch(this::isBlocked)) {
            out = null;
        }
        List.copyOf(streams.values()).forEach(stream -> stream.fail(kind, why));
    }

    private boolean isBlocked(int stream) {
        return window.available(stream) <= 0;
    }

    private static Kind kindBeforeConnected(IOException why) {
        if (why instanceof SocketTimeoutException) {
            return Kind.CONNECT_TIMEOUT;
        }
        return why instanceof SSLException ? Kind.TLS : Kind.CONNECT_FAILED;
    }

    void close() {
        isLeaving = true;
        if (!hasGoAway || !flaws.has(Flaw.LEAKS_A_DRAINING_CONNECTION)) {
            Connector.closeQuietly(socket);
        }
        writer.shutdownNow();
    }

    long frameSize() {
        return frameSize;
    }

    byte[] encode(List<Header> fields) {
        return flaws.has(Flaw.IGNORES_THE_HPACK_TABLE_SIZE) ? indexing.encode(fields) : HpackEncoder.encode(fields);
    }

    SendWindow window() {
        return window;
    }

    /** Widens a new stream's window to fit its whole response, so that no update has to follow an upload (T8.9). */
    void makeRoomForResponse(int stream) {
        boolean isUploading = streams.keySet().stream().anyMatch(this::isBlocked);
        Flaw skipsThisStream = isUploading
                ? Flaw.LEAVES_NO_ROOM_FOR_CALLS_DURING_AN_UPLOAD
                : Flaw.LEAVES_NO_ROOM_FOR_CALLS_BEFORE_AN_UPLOAD;
        if (!flaws.has(skipsThisStream)) {
            widen(stream, Math.min(config.bodyLimit(), WIDE_WINDOW));
        }
    }

    void widen(int stream, int bytes) {
        if (bytes > 0) {
            send(Frame.ofNumbers(Frame.WINDOW_UPDATE, stream, bytes));
        }
    }

    void send(Frame frame) {
        byte[] bytes = frame.encoded();
        if (hasGoAway && frame.payload().length == Frame.MAX_PAYLOAD && flaws.has(Flaw.CORRUPTS_UPLOADS_AFTER_GOAWAY)) {
            bytes[bytes.length - 1]++;
        }
        if (flaws.has(Flaw.DELAYS_PAYLOADS) && frame.type() == Frame.DATA) {
            // Write the frame header separately, so that Nagle's algorithm delays the payload.
            int head = bytes.length - frame.payload().length;
            write(Arrays.copyOf(bytes, head));
            write(frame.payload());
        } else {
            write(bytes);
        }
    }

    /** Returns whether so many bytes are waiting to be written that the socket is probably full. */
    boolean isBacklogged() {
        return queuedBytes.get() > DEFAULT_WINDOW;
    }

    private void write(byte[] bytes) {
        OutputStream to = out;
        if (to == null || writer.isShutdown()) {
            return;
        }
        queuedBytes.addAndGet(bytes.length);
        writer.execute(() -> {
            try {
                to.write(bytes);
                queuedBytes.addAndGet(-bytes.length);
            } catch (IOException broken) {
                loop.execute(this::close); // The reader thread will report the failure.
            }
        });
    }
}
