package dev.pinwheel.etcd.embedded.wire.server;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;

/** The connection of one client. All methods except the public ones run on the server's thread. */
final class Connection implements ServerConnection, Selectable {
    // How long to keep draining input before closing, as Go does. Closing a socket with unread bytes would send the
    // client a reset instead of the response.
    private static final Duration LINGER = Duration.ofMillis(500);
    private static final long CONGESTED = 1 << 20;
    private static final long OVERLOADED = 4 * CONGESTED;

    private final EventLoop loop;
    private final SocketChannel channel;
    private final SelectionKey key;
    private final NonBlockingSocket socket;
    private final ServerConfig config;
    private final Session session;
    private final WriteQueue writeQueue = new WriteQueue();
    private State state = State.OPEN;
    private RateLimit rateLimit = RateLimit.unlimited();
    private boolean awaitsInterval;

    private enum State {
        OPEN,
        /** Sends the remaining bytes. */
        CLOSING,
        /** Has sent everything, and ignores what the client still sends. */
        LINGERING,
        CLOSED
    }

    Connection(EventLoop loop, SocketChannel channel, ServerConfig config, Handler handler) throws IOException {
        this.loop = loop;
        this.channel = channel;
        this.config = config;
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        this.socket = config.tls()
                .<NonBlockingSocket>map(tls -> new TlsSocket(channel, tls.newEngine(config.protocols())))
                .orElseGet(() -> new PlainSocket(channel));
        this.session = config.newSession(this, handler);
        this.key = loop.register(channel, SelectionKey.OP_READ, this);
        guarded(() -> handler.accepted(this));
    }

    @Override
    public Optional<X509Certificate> clientCertificate() {
        return socket.clientCertificate();
    }

    @Override
    public void writeRaw(byte[] bytes) {
        byte[] copy = bytes.clone();
        perform(() -> send(copy));
    }

    @Override
    public void slowDown(int bytes, Duration interval) {
        perform(() -> rateLimit = new RateLimit(bytes, interval));
    }

    @Override
    public void speedUp() {
        perform(() -> {
            rateLimit = RateLimit.unlimited();
            flush();
        });
    }

    @Override
    public void reset() {
        perform(this::resetNow);
    }

    @Override
    public void close() {
        perform(() -> {
            if (state == State.OPEN) {
                session.flush();
                state = State.CLOSING;
                session.end();
                flush();
            }
        });
    }

    @Override
    public void goAway() {
        perform(session::goAway);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        loop.schedule(delay, task);
    }

    @Override
    public void ready() {
        perform(() -> {
            read();
            flush();
        });
    }

    /** Closes with FIN, or with RST if there are unread bytes. */
    @Override
    public void kill() {
        if (hasUnreadBytes()) {
            resetNow();
        } else {
            closeNow();
        }
    }

    /** Resets the connection at once. Unsent bytes are lost. */
    void resetNow() {
        if (state != State.CLOSED) {
            state = State.CLOSED;
            writeQueue.clear();
            loop.closeWithReset(channel);
            session.end();
        }
    }

    EventLoop loop() {
        return loop;
    }

    boolean isOpen() {
        return state == State.OPEN;
    }

    boolean isCongested() {
        return writeQueue.size() > CONGESTED;
    }

    /** Returns whether so much output is queued that the server should stop reading requests. */
    boolean isOverloaded() {
        return writeQueue.size() > OVERLOADED;
    }

    /** Returns the protocol negotiated by ALPN, or an empty string. */
    String applicationProtocol() {
        return socket.applicationProtocol();
    }

    /** Runs a task on the server's thread, unless the connection is closed by then. */
    void perform(Runnable task) {
        loop.run(() -> {
            if (state != State.CLOSED) {
                guarded(task);
            }
        });
    }

    void send(byte[] bytes) {
        send(bytes, () -> {});
    }

    /** Queues bytes, and resets the connection if the queue exceeds {@link ServerConfig#maxPendingBytes}. */
    void sendBounded(byte[] bytes, Runnable onSent) {
        send(bytes, onSent);
        if (writeQueue.size() > config.maxPendingBytes()) {
            resetNow();
        }
    }

    private void send(byte[] bytes, Runnable onSent) {
        if (state == State.OPEN) {
            writeQueue.add(bytes, onSent);
            flush();
        }
    }

    private void read() {
        try {
            boolean more = isReading();
            while (more) {
                ByteBuffer in = loop.scratch();
                int count = socket.read(in);
                take(in.flip(), count);
                more = socket.hasMore() && isReading();
            }
        } catch (IOException _) {
            closeNow();
        }
    }

    private void take(ByteBuffer in, int count) {
        if (state == State.OPEN && count > 0) {
            session.receive(in);
        } else if (state == State.OPEN && count < 0) {
            session.endInput();
        } else if (state == State.LINGERING && count < 0) {
            closeNow();
        }
    }

    private void flush() {
        if (state == State.CLOSED) {
            return;
        }
        try {
            writeQueue.flush(socket, rateLimit);
            awaitInterval();
            if (state == State.CLOSING && writeQueue.isEmpty() && !socket.isBlocked()) {
                endOutput();
            }
        } catch (IOException _) {
            closeNow();
        }
        session.proceed();
    }

    private void awaitInterval() {
        if (rateLimit.isReached() && !writeQueue.isEmpty() && !awaitsInterval) {
            awaitsInterval = true;
            loop.schedule(
                    rateLimit.interval(),
                    () -> perform(() -> {
                        awaitsInterval = false;
                        rateLimit.renew();
                        flush();
                    }));
        }
    }

    private void endOutput() throws IOException {
        socket.endOutput();
        state = State.LINGERING;
        loop.schedule(LINGER, this::closeNow);
    }

    /** Closes the socket. The kernel still sends what is already in its buffer. */
    private void closeNow() {
        if (state != State.CLOSED) {
            state = State.CLOSED;
            writeQueue.clear();
            loop.close(channel);
            session.end();
        }
    }

    // kill() checks for unread bytes so that it can send RST explicitly. The kernel would do that on its own, but the
    // JDK sends FIN first when it closes a socket that is registered with a selector.
    private boolean hasUnreadBytes() {
        try {
            return state != State.CLOSED && channel.read(loop.scratch()) > 0;
        } catch (IOException closedByClient) {
            return false;
        }
    }

    private boolean isReading() {
        return state == State.LINGERING || (state == State.OPEN && !session.isFull());
    }

    private void updateInterest() {
        if (state != State.CLOSED) {
            int read = isReading() ? SelectionKey.OP_READ : 0;
            int write = socket.isBlocked() ? SelectionKey.OP_WRITE : 0;
            key.interestOps(read | write);
            if (isReading() && socket.hasMore()) {
                loop.schedule(Duration.ZERO, this::ready);
            }
        }
    }

    private void guarded(Runnable task) {
        try {
            task.run();
            updateInterest();
        } catch (RuntimeException | Error failure) {
            loop.report(failure);
            resetNow();
        }
    }
}
