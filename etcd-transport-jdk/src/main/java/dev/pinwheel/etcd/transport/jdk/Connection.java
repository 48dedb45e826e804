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
 * An HTTP/2 connection. Only one thread reads it at a time: either a caller that is waiting for its response, or the
 * connection's own thread. A single caller therefore avoids any handoff between threads.
 */
final class Connection {
    /** How long the connection's thread pauses, so that the next caller can take over reading. */
    private static final long PAUSE_NANOS = 1_000_000;

    /** The pause doubles up to this limit while callers keep reading, because each check competes with them for CPU. */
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
        output = new Output(Connector.isTls(server), config.bodyLimit(), config.flowControlWindow(), streams);
        writer = new SocketWriter(output, socket);
        dispatcher = new FrameDispatcher(streams, this, output, wakeups);
        frames = new FrameReader(dispatcher);
        readPermit = new ReadPermit(streams);
    }

    /** Starts connecting. Throws an exception or an {@link OutOfMemoryError} if the thread cannot be started. */
    void start() {
        Thread thread = config.threads().newThread(this::run);
        readPermit.start(thread);
        thread.start();
    }

    /** Queues a request for {@link #flush}. Returns false if the connection is full or is not accepting requests. */
    boolean open(Stream stream) {
        boolean isOpen = output.open(stream, this);
        if (isOpen) {
            readPermit.opened(stream);
        }
        return isOpen;
    }

    /** Called once a stream is accepted, before any thread can send its request. */
    void onRequest(Stream stream) {
        socket.silence().onRequest(stream.request.method());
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

    /** Removes a stream whose response is complete. */
    void complete(Stream stream) {
        remove(stream, End.RESPONSE);
    }

    /** Removes and resets a stream whose exchange was cancelled. */
    void cancel(Stream stream) {
        if (remove(stream, End.CANCELLATION)) {
            if (output.isUnread()) {
                fail(new StreamEndedException("the server is not reading requests"));
            }
            writer.flush();
            if (streams.isEmpty()) {
                wakeUp(); // The connection's thread may be waiting for this response without a timeout.
            }
        }
    }

    void fail(Stream stream, Failure failure) {
        if (remove(stream, End.FAILURE)) {
            stream.fail(failure, stream.maybeSent());
        }
    }

    /** Handles GOAWAY: stops accepting requests, and fails the streams with IDs above {@code lastStream}. */
    void goAway(int lastStream, IOException reason) {
        goAway = reason;
        leave();
        Failure failure = new Failure(Kind.CONNECTION_LOST, reason, true);
        streams.forEach((id, stream) -> {
            if (id > lastStream && remove(stream, End.FAILURE)) {
                // Response headers prove that the server received the request, whatever the GOAWAY claims.
                stream.fail(failure, stream.hasHead());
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

    // The connection's own thread.

    private void run() {
        try (Selector opened = socket.openSelector()) {
            try {
                connect(opened);
            } catch (OutOfMemoryError noBuffer) {
                // Report CONNECT_FAILED for this local problem, because CONNECTION_LOST would blame the server.
                ended.compareAndSet(null, new Failure(Kind.CONNECT_FAILED, noBuffer));
                throw noBuffer;
            }
            pool.connected(this);
            serve();
        } catch (Throwable failure) {
            // Catch errors too, for example from a trust manager, or callers would keep waiting.
            fail(failure);
        } finally {
            socket.closeSocket(); // An earlier fail() misses the socket if it ran just before the connect finished.
        }
    }

    /**
     * Connects, then waits for a SETTINGS frame that allows at least one stream. Only that frame proves that the server
     * speaks HTTP/2. If a connection that allows no streams were reported as ready, the pool would open replacements in
     * a tight loop.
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
                                : "timed out after " + timeout + " ms waiting for the server's HTTP/2 SETTINGS frame");
            }
            writer.flushAsReader(false);
            socket.read(timeout == 0 ? 0 : left, frames, writer);
        }
        if (isLeaving) {
            throw new EOFException("the server is not accepting new requests");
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
            Thread.interrupted(); // Clear the interrupt flag, or select() and park() would return immediately.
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
                fail(new EOFException("the connection was closed because it was idle"));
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
                writer.flushAsReader(false); // Flush the PING ACKs that callers left queued for the next request.
            }
        }
    }

    /** Waits for frames and dispatches them. Returns whether they had updates for a listener. */
    boolean read(long millis) {
        boolean hasUpdates;
        try {
            socket.read(wakeups.isHolding() ? CallerWakeups.HOLD_MILLIS : millis, frames, writer);
            hasUpdates = wakeups.report();
        } catch (Throwable broken) {
            // After any failure, including OutOfMemoryError, the remaining input cannot be parsed.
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

    /** Wakes the thread that is blocked in {@link #read}. */
    void wakeUp() {
        socket.wakeUp();
    }

    // Shutdown.

    /** Stops accepting requests. The connection closes when its last stream ends. */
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

    /**
     * Closes the connection and fails its streams. Keeps only the first cause, because later ones just report the
     * closed socket.
     */
    private void fail(Throwable cause) {
        isLeaving = true;
        ended.compareAndSet(null, failureOf(writer.causeOfEnd(cause)));
        Failure failure = requireNonNull(ended.get());
        output.close();
        socket.closeSocket();
        wakeUp();
        readPermit.wakeOwnThread(); // The socket is not released until the connection's thread closes the selector.
        streams.values().forEach(stream -> fail(stream, failure));
        pool.ended(this, failure);
    }
}
