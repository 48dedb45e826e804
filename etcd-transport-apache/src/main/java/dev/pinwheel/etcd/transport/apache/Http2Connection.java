package dev.pinwheel.etcd.transport.apache;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.net.ssl.SSLHandshakeException;
import org.apache.hc.core5.http.ConnectionClosedException;
import org.apache.hc.core5.http.RequestNotExecutedException;
import org.apache.hc.core5.http.config.CharCodingConfig;
import org.apache.hc.core5.http.nio.command.CommandSupport;
import org.apache.hc.core5.http.protocol.HttpProcessorBuilder;
import org.apache.hc.core5.http2.H2Error;
import org.apache.hc.core5.http2.config.H2Config;
import org.apache.hc.core5.http2.frame.FrameConsts;
import org.apache.hc.core5.http2.frame.FrameType;
import org.apache.hc.core5.http2.impl.nio.ClientH2IOEventHandler;
import org.apache.hc.core5.http2.impl.nio.ClientH2StreamMultiplexer;
import org.apache.hc.core5.http2.ssl.ApplicationProtocol;
import org.apache.hc.core5.reactor.Command;
import org.apache.hc.core5.reactor.IOSession;
import org.apache.hc.core5.reactor.ProtocolIOSession;
import org.apache.hc.core5.reactor.ssl.TlsDetails;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/2 connection that several exchanges share.
 *
 * <p>HttpCore's own cancellation cannot be used. It resets a stream late or never, and then ends the whole connection
 * if a frame still arrives for that stream. HttpCore also never ends the streams that the server has refused with
 * GOAWAY. So this class sends the resets itself. When nothing more can arrive on a stream, it shows HttpCore a reset
 * that the server has not sent, and HttpCore forgets the stream.
 */
final class Http2Connection extends ClientH2IOEventHandler {

    /** Learns whether a new connection can be used, once it is connected. */
    interface Opening {

        void ready(Http2Connection connection);

        void failed(Exception failure);
    }

    private enum State {
        CONNECTING,
        CONNECTED,
        KNOWN
    }

    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII);
    private static final int WINDOW = 1024 * 1024;
    private static final H2Config CONFIG = H2Config.custom()
            .setPushEnabled(false)
            .setInitialWindowSize(WINDOW)
            .setMaxFrameSize(Http2Frames.MAX_FRAME)
            .build();

    private final Http2Session session;
    private final Http2Frames frames;
    private final Http2FrameFactory frameFactory;
    private final Queue<Http2Stream> cancelled = new ConcurrentLinkedQueue<>();
    private final Opening opening;
    private final ByteBuffer preface = ByteBuffer.wrap(PREFACE);
    private State state = State.CONNECTING;
    private volatile boolean hasEnded;

    Http2Connection(ProtocolIOSession session, Opening opening) {
        this(session, opening, new Http2Frames());
    }

    private Http2Connection(ProtocolIOSession session, Opening opening, Http2Frames frames) {
        this(
                new Http2Session(session, frames::isAtStreamLimit),
                opening,
                frames,
                new Http2FrameFactory(System::nanoTime));
    }

    private Http2Connection(Http2Session session, Opening opening, Http2Frames frames, Http2FrameFactory frameFactory) {
        super(new ClientH2StreamMultiplexer(
                session,
                frameFactory,
                HttpProcessorBuilder.create().build(),
                null,
                CONFIG,
                CharCodingConfig.DEFAULT,
                frames));
        this.session = session;
        this.opening = opening;
        this.frames = frames;
        this.frameFactory = frameFactory;
    }

    int maxStreams() {
        return frames.maxStreams();
    }

    /** Returns whether the connection has too few stream ids left for further exchanges. */
    boolean isUsedUp() {
        return frames.isUsedUp();
    }

    /** Returns the last id of the server's GOAWAY, if it has sent one. */
    OptionalInt lastStream() {
        return frames.lastStream();
    }

    /** Returns whether new exchanges can use the connection. */
    boolean isUsable() {
        return !hasEnded && isOpen() && session.isOpen();
    }

    /** Returns the stream that was opened since the last call, or 0 if there is none. Only for the I/O thread. */
    int takeOpened() {
        return frames.takeOpened();
    }

    void submit(Command command, Command.Priority priority) {
        session.enqueue(command, priority);
        if (hasEnded) { // HttpCore 5.3 drains its queue before it closes the session, and may never look again.
            CommandSupport.cancelCommands(session);
        }
    }

    /** Resets a stream, if it is still open. */
    void cancel(Http2Stream stream) {
        cancelled.add(stream);
        session.setEvent(SelectionKey.OP_WRITE); // Wakes the I/O thread up.
    }

    @Override
    public void connected(IOSession ready) throws IOException {
        TlsDetails tls = session.getTlsDetails();
        if (tls != null && !ApplicationProtocol.HTTP_2.id.equals(tls.getApplicationProtocol())) {
            throw new SSLHandshakeException("the server does not agree to HTTP/2");
        }
        state = State.CONNECTED;
        session.setEvent(SelectionKey.OP_WRITE); // TLS does not take data yet.
    }

    private boolean hasSentPreface(IOSession ready) throws IOException {
        if (preface.hasRemaining()) {
            session.write(preface);
            if (preface.hasRemaining()) {
                return false;
            }
            super.connected(ready);
        }
        return true;
    }

    @Override
    public void inputReady(IOSession ready, @Nullable ByteBuffer source) throws IOException {
        handle(ready, () -> {
            if (isBetweenFrames() || !hasStreamsToEnd()) {
                super.inputReady(ready, source);
            } else {
                receiveWithStop(source, ready);
            }
            if (state == State.CONNECTED && frames.maxStreams() > 0) {
                state = State.KNOWN;
                opening.ready(this);
            }
        });
    }

    /**
     * Passes the input on, but stops at the end of the current frame to end streams. On a slow link, a read hardly ever
     * ends there by itself. Only HttpCore knows the length of that frame, so it gets the rest byte by byte.
     *
     * @param source the input that TLS has decrypted, or null if it is still in the socket
     */
    private void receiveWithStop(@Nullable ByteBuffer source, IOSession ready) throws IOException {
        ByteBuffer input = source;
        if (input == null) {
            input = ByteBuffer.allocate(Http2Frames.MAX_FRAME);
            if (session.read(input) < 0) {
                super.inputReady(ready, null); // HttpCore finds the end of the input, too.
                return;
            }
            input.flip();
        }
        while (input.hasRemaining() && !isBetweenFrames()) {
            show(ByteBuffer.wrap(new byte[] {input.get()}), ready);
        }
        if (isBetweenFrames()) {
            endStreams(ready);
            super.inputReady(ready, input.slice());
        }
    }

    @Override
    public void outputReady(IOSession ready) throws IOException {
        handle(ready, () -> super.outputReady(ready));
    }

    private void handle(IOSession ready, IoStep step) throws IOException {
        session.begin();
        try {
            if (hasSentPreface(ready)) {
                step.run();
                frameFactory.pollDelayedAck().ifPresent(session::send);
                endStreams(ready);
                if (session.needsOutput()) {
                    super.outputReady(ready); // Once, which is enough if no stream waits for the server.
                }
            }
        } catch (LinkageError error) {
            throw Failures.asException(error);
        } finally {
            session.end();
        }
    }

    private boolean isBetweenFrames() {
        return frames.isBetweenFrames(getEndpointDetails().getReceivedBytesCount());
    }

    private boolean hasStreamsToEnd() {
        cancelled.removeIf(stream -> !frames.isOpen(stream.id())); // HttpClient also closes the completed ones.
        return !cancelled.isEmpty() || frames.hasStreamsToForget();
    }

    private void endStreams(IOSession ready) throws IOException {
        if (lastStream().isPresent()) {
            CommandSupport.failCommands(ready, new RequestNotExecutedException()); // Our session may hold them back.
        }
        while (isBetweenFrames()) {
            OptionalInt abandoned = frames.pollAbandoned();
            if (abandoned.isPresent()) {
                forget(abandoned.getAsInt(), ready);
            } else if (!cancelled.isEmpty()) {
                reset(cancelled.remove().id());
            } else if (frames.beginConfirmation()) {
                session.send(frameFactory.createSettings());
            } else {
                return;
            }
        }
    }

    /** Lets HttpCore fail the exchange of a stream as refused, unless it has ended, and forget the stream. */
    private void forget(int stream, IOSession ready) throws IOException {
        ByteBuffer reset = frame(FrameType.RST_STREAM, stream, Integer.BYTES);
        show(reset.putInt(FrameConsts.HEAD_LEN, H2Error.REFUSED_STREAM.getCode()), ready);
    }

    private void reset(int stream) {
        if (frames.beginReset(stream)) {
            session.send(frameFactory.createResetStream(stream, H2Error.CANCEL));
        }
    }

    /** Gives HttpCore only these bytes. By itself, it would go on with those in the socket. */
    private void show(ByteBuffer bytes, IOSession ready) throws IOException {
        session.hideInput(true);
        try {
            super.inputReady(ready, bytes);
        } finally {
            session.hideInput(false);
        }
    }

    private static ByteBuffer frame(FrameType type, int stream, int length) {
        return ByteBuffer.allocate(FrameConsts.HEAD_LEN + length)
                .putInt(0, length << Byte.SIZE | type.getValue())
                .putInt(FrameConsts.HEAD_LEN - Integer.BYTES, stream);
    }

    @Override
    public void exception(IOSession broken, Exception cause) {
        ended(cause);
        super.exception(broken, cause);
    }

    @Override
    public void disconnected(IOSession ended) {
        ended(new ConnectionClosedException("the server closed the connection before it sent its settings"));
        super.disconnected(ended);
    }

    private void ended(Exception cause) {
        hasEnded = true; // Before the exchanges fail, because the next ones may start at once.
        if (state == State.CONNECTED) {
            state = State.KNOWN;
            opening.failed(cause);
        }
    }
}
