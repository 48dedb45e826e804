package dev.pinwheel.etcd.transport.jdk;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.Route;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.spi.support.StreamEndedException;
import dev.pinwheel.etcd.spi.support.Timeouts;
import dev.pinwheel.etcd.transport.jdk.Output.End;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.channels.Selector;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/2 connection. One thread at a time reads it: a caller that waits for its response, or else the connection's
 * own thread. So a caller that is alone needs no other thread.
 */
final class Connection {
    /** How long the own thread leaves a silent connection to the next caller before it reads again. */
    private static final long PAUSE_NANOS = 1_000_000;

    /** The pause doubles up to this while callers keep reading: each look takes CPU time from them. */
    private static final long MAX_PAUSE_NANOS = 8 * PAUSE_NANOS;

    private final URI server;
    private final Route route;
    private final TransportConfig config;
    private final ConnectionPool pool;
    private final Map<Integer, Stream> streams = new ConcurrentHashMap<>();
    private final Output output;
    private final SocketReader socket = new SocketReader();
    private final SocketWriter writer;
    private final CallerWakeups wakeups = new CallerWakeups();
    private final FrameDispatcher dispatcher;
    private final FrameReader frames;
    final ReadPermit readPermit;
    private volatile @Nullable IOException goAway;
    private volatile boolean isLeaving;
    private final AtomicReference<@Nullable Failure> ended = new AtomicReference<>();
    private final AtomicInteger batches = new AtomicInteger(); // Counts batches of frames with updates for a listener.

    Connection(URI server, Route route, TransportConfig config, ConnectionPool pool) {
        this.server = server;
        this.route = route;
        this.config = config;
        this.pool = pool;
        output = new Output(Connector.isTls(server), config.bodyLimit(), streams);
        writer = new SocketWriter(output, socket);
        dispatcher = new FrameDispatcher(streams, this, output, wakeups);
        frames = new FrameReader(dispatcher);
        readPermit = new ReadPermit(streams);
    }

    /** Starts to connect. Throws an exception or an {@link OutOfMemoryError} if there is no thread for it. */
    void start() {
        Thread thread = config.threads().newThread(this::run);
        readPermit.start(thread);
        thread.start();
    }

    /** Adds a request, which {@link #flush} sends. Returns false if the connection takes no more, now or for ever. */
    boolean open(Stream stream) {
        boolean isOpen = output.open(stream, this);
        if (isOpen) {
            readPermit.opened(stream);
        }
        return isOpen;
    }

    void flush() {
        writer.flush();
    }

    void send(Stream stream, byte[] data, boolean isLast) {
        output.send(stream, data, isLast);
        writer.flush();
    }

    void widen(Stream stream, int bytes) {
        output.widen(stream.body.stream, bytes);
        writer.flush();
    }

    // How streams end.

    /** The response has arrived. */
    void complete(Stream stream) {
        remove(stream, End.RESPONSE);
    }

    /** The listener wants no response. */
    void cancel(Stream stream) {
        if (remove(stream, End.CANCELLATION)) {
            if (output.isUnread()) {
                fail(new StreamEndedException("the server does not read its requests"));
            }
            writer.flush();
            if (streams.isEmpty()) {
                wakeUp(); // The own thread may wait for a response, without a timeout.
            }
        }
    }

    void fail(Stream stream, Failure failure) {
        if (remove(stream, End.FAILURE)) {
            stream.fail(failure, stream.maybeSent());
        }
    }

    /** The server has announced that it processes no stream above an id. */
    void goAway(int lastStream, IOException reason) {
        goAway = reason;
        leave();
        Failure failure = new Failure(Kind.CONNECTION_LOST, reason, true);
        streams.forEach((id, stream) -> {
            if (id > lastStream && remove(stream, End.FAILURE)) {
                stream.fail(failure, stream.hasHead()); // A response shows that the id is wrong.
            }
        });
    }

    private boolean remove(Stream stream, End end) {
        if (!output.remove(stream, end)) {
            return false;
        }
        readPermit.ended(stream);
        pool.released();
        return true;
    }

    // The own thread.

    private void run() {
        try (Selector opened = socket.openSelector()) {
            try {
                connect(opened);
            } catch (OutOfMemoryError noBuffer) { // CONNECTION_LOST would blame the server.
                ended.compareAndSet(null, new Failure(Kind.CONNECT_FAILED, noBuffer));
                throw noBuffer;
            }
            pool.connected(this);
            serve();
        } catch (Throwable failure) { // Also errors, such as one of a trust manager: callers wait for an end.
            fail(failure);
        } finally {
            socket.closeSocket(); // The connection may have ended just before it was made.
        }
    }

    /**
     * Connects, and waits until the server's settings allow a stream. Only they show that it speaks HTTP/2, and the
     * pool would replace a connection without streams at once, again and again.
     */
    private void connect(Selector opened) throws IOException {
        long started = System.nanoTime();
        Wire connected = new Connector(server, route.address(), config, opened, this::isEnded).connect();
        socket.begin(connected);
        writer.begin(connected);
        long timeout = Timeouts.millis(config.connectTimeout());
        while (!output.allowsStreams() && !isLeaving) {
            long left = timeout - (System.nanoTime() - started) / 1_000_000;
            if (timeout > 0 && left <= 0) {
                throw new SocketTimeoutException(
                        dispatcher.hasSettings()
                                ? "the server allows no requests: its MAX_CONCURRENT_STREAMS is 0"
                                : "no HTTP/2 settings within " + timeout + " ms");
            }
            writer.flushAsReader(false);
            socket.read(timeout == 0 ? 0 : left, frames, writer);
        }
        if (isLeaving) {
            throw new EOFException("the server takes no requests");
        }
        socket.useDirectMemory();
    }

    private void serve() {
        boolean isReading = true;
        long pause = PAUSE_NANOS;
        int seen = batches.get();
        long usedAt = System.nanoTime();
        long idleTimeout = Timeouts.millis(config.connectionIdleTimeout());
        while (!isEnded()) {
            Thread.interrupted(); // A thread whose flag is set cannot wait.
            if (output.isUsedUp() && !isLeaving) {
                leave();
            }
            long idle = (System.nanoTime() - usedAt) / 1_000_000;
            if (!streams.isEmpty() || seen != batches.get()) {
                usedAt = System.nanoTime();
                idle = 0;
            }
            boolean isDue = isLeaving || pool.isRetired() || (idleTimeout > 0 && idle >= idleTimeout);
            if (isDue && output.closeIfIdle()) {
                fail(new EOFException("the connection was idle"));
                return;
            }
            boolean isQuiet = seen == batches.get();
            seen = batches.get();
            if (isReading) {
                long untilIdle = streams.isEmpty() && idleTimeout > 0 ? Math.max(1, idleTimeout - idle) : 0;
                boolean hasUpdates = read(output.holdsPingAck() ? PingAcks.HOLD_MILLIS : untilIdle);
                if (hasUpdates && !readPermit.needsOwnThread()) {
                    isReading = false;
                    pause = PAUSE_NANOS;
                    readPermit.release();
                }
            } else {
                isReading = (isQuiet || readPermit.needsOwnThread()) && readPermit.tryAcquire();
                LockSupport.parkNanos(this, isReading ? 0 : pause);
                pause = isQuiet ? PAUSE_NANOS : Math.min(2 * pause, MAX_PAUSE_NANOS);
                writer.flushAsReader(false); // Answers to pings, which callers leave to the next request.
            }
        }
    }

    /** Waits for frames, and reports what they say. Returns whether they had updates for a listener. */
    boolean read(long millis) {
        boolean hasUpdates;
        try {
            socket.read(wakeups.isHolding() ? CallerWakeups.HOLD_MILLIS : millis, frames, writer);
            hasUpdates = wakeups.report();
        } catch (Throwable broken) { // Also a lack of memory: the rest cannot be read.
            try {
                wakeups.reportAll();
            } finally {
                fail(broken);
            }
            return true;
        }
        if (hasUpdates) {
            batches.incrementAndGet();
        }
        pool.released(); // The server's settings may allow more streams now.
        writer.flushAsReader(!readPermit.isOwnThread());
        return hasUpdates;
    }

    /** Lets the thread that reads return at once. */
    void wakeUp() {
        socket.wakeUp();
    }

    // The end.

    /** Takes no more requests, and ends with the last open stream. */
    private void leave() {
        isLeaving = true;
        output.close();
        pool.left(this);
    }

    boolean isEnded() {
        return ended.get() != null;
    }

    void close() {
        fail(new IOException("the transport was closed"));
    }

    private Failure failureOf(Throwable cause) {
        Kind kind = Connector.kindOf(cause, socket.wasConnected());
        IOException announced = goAway;
        return announced != null && kind == Kind.CONNECTION_LOST
                ? new Failure(kind, announced, true)
                : new Failure(kind, cause);
    }

    /** Ends the connection. Only the first cause counts: the thread that reads then finds a closed socket. */
    private void fail(Throwable cause) {
        isLeaving = true;
        ended.compareAndSet(null, failureOf(writer.causeOfEnd(cause)));
        Failure failure = requireNonNull(ended.get());
        output.close();
        socket.closeSocket();
        wakeUp();
        readPermit.wakeOwnThread(); // It closes the selector, and only then the system closes the socket.
        streams.values().forEach(stream -> fail(stream, failure));
        pool.ended(this, failure);
    }
}
