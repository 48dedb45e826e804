package dev.pinwheel.etcd.transport.jetty;

import dev.pinwheel.etcd.spi.support.ConnectionSilence;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.eclipse.jetty.client.Connection;
import org.eclipse.jetty.http2.HTTP2Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.io.Transport;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.IO;
import org.eclipse.jetty.util.Promise;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * A cancellable attempt to open a connection. Creates the socket, and reports the result to Jetty's pool.
 *
 * <p>Jetty's connection references this object for its whole lifetime, so the pool's promise is dropped once it
 * completes. That saves half a kilobyte per watch (W10).
 */
final class ConnectAttempt extends Transport.TCPIP implements Promise<Connection> {
    private final JettyDestination destination;
    private final AtomicReference<@Nullable Promise<Connection>> pool;
    private final long idleMillis;
    private final long started = System.nanoTime();
    private final ConnectionSilence silence = new ConnectionSilence();
    private volatile @Nullable Closeable socket;
    private volatile boolean isOpened;
    private volatile @Nullable Connection result;
    private volatile @Nullable Http2Streams streams;
    // The connection must not expire before it is in the pool, because an exchange is waiting for it.
    private volatile boolean isInPool;
    private volatile boolean isOutdated;

    ConnectAttempt(JettyDestination destination, Promise<Connection> pool, long idleMillis) {
        this.destination = destination;
        this.pool = new AtomicReference<>(pool);
        this.idleMillis = idleMillis;
    }

    /** How long connecting has taken so far. */
    long elapsedMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started);
    }

    /** Whether the TCP connect has succeeded. */
    boolean wasAccepted() {
        return socket instanceof EndPoint;
    }

    /** Called if the connection speaks HTTP/2, before it is opened. */
    void speaksHttp2(Http2Streams following) {
        streams = following;
    }

    /** Returns null for HTTP/1.1. */
    @Nullable
    Http2Streams streams() {
        return streams;
    }

    ConnectionSilence silence() {
        return silence;
    }

    /** Closes the connection, unless an exchange uses it or waits for it. */
    void closeIfIdle() {
        isOutdated = true;
        if (socket instanceof SocketEndPoint endPoint && endPoint.expire()) {
            close();
        }
    }

    /**
     * Closes the connection. For HTTP/2, closes the socket directly, because Jetty's {@code close()} could wait
     * indefinitely for the server.
     */
    void close() {
        Connection connection = result;
        if (connection != null && streams == null) {
            connection.close();
        } else if (connection != null) {
            destination.remove(connection);
            IO.close(socket);
        }
    }

    @Override
    public SelectableChannel newSelectableChannel() throws IOException {
        SelectableChannel channel = super.newSelectableChannel();
        socket = channel;
        if (pool.get() == null) {
            channel.close();
            throw new ClosedChannelException();
        }
        return channel;
    }

    @Override
    public EndPoint newEndPoint(
            Scheduler scheduler, ManagedSelector selector, SelectableChannel channel, SelectionKey key) {
        SocketChannel connected = (SocketChannel) channel;
        EndPoint endPoint = destination.isSecure()
                ? new SocketEndPoint(connected, selector, key, scheduler)
                : new PlainEndPoint(connected, selector, key, scheduler);
        socket = endPoint;
        return endPoint;
    }

    /** Hands the connection to the pool and starts its idle timeout, which must not run while connecting. */
    @Override
    public void succeeded(Connection connection) {
        Promise<Connection> waiting = finish();
        if (waiting == null) {
            connection.close();
        } else {
            result = connection;
            destination.opened(connection, this);
            if (socket instanceof EndPoint endPoint) {
                endPoint.setIdleTimeout(idleMillis);
            }
            waiting.succeeded(connection);
            isInPool = true;
            if (isOutdated) {
                closeIfIdle(); // The first exchange may have ended before isInPool was set.
            }
            if (socket instanceof EndPoint endPoint && !endPoint.isOpen()) {
                destination.closed(connection); // onClose() may have run before result was set.
            }
        }
    }

    @Override
    public void failed(Throwable failure) {
        Promise<Connection> waiting = finish();
        if (waiting != null) {
            waiting.failed(failure);
        }
    }

    /** Ends the attempt, unless it has a result already. */
    void abandon() {
        Promise<Connection> waiting = finish();
        if (waiting != null) {
            if (!isBeingOpened()) {
                IO.close(socket);
            }
            waiting.failed(new CancellationException("no request is waiting for this connection"));
        }
    }

    /**
     * Returns whether the socket is connected but Jetty is still setting up its connection. Closing the socket at that
     * point would make Jetty log a warning.
     */
    private boolean isBeingOpened() {
        boolean isConnected = socket instanceof EndPoint || (socket instanceof SocketChannel tcp && tcp.isConnected());
        return isConnected && !isOpened;
    }

    /** Closes the socket if the attempt was abandoned while Jetty was setting up the connection. */
    private void opened() {
        isOpened = true;
        if (pool.get() == null) {
            IO.close(socket);
        }
    }

    private @Nullable Promise<Connection> finish() {
        destination.finished(this);
        return pool.getAndSet(null);
    }

    /** The connection's TCP endpoint, underneath any TLS layer. */
    class SocketEndPoint extends SocketChannelEndPoint {

        SocketEndPoint(SocketChannel channel, ManagedSelector selector, SelectionKey key, Scheduler scheduler) {
            super(channel, selector, key, scheduler);
        }

        @Override
        public void onOpen() {
            super.onOpen();
            opened();
        }

        @Override
        public int fill(ByteBuffer buffer) throws IOException {
            int count = super.fill(buffer);
            if (count > 0) {
                silence.onInput();
            }
            return count;
        }

        @Override
        public void doClose() {
            silence.beforeClose(getChannel().socket());
            super.doClose();
        }

        /** Sends no FIN ahead of a reset, because a proxy would then keep trying to deliver the request. */
        @Override
        protected void doShutdownOutput() {
            if (!silence.isSilent()) {
                super.doShutdownOutput();
            }
        }

        /**
         * Ignores the idle timeout while the connection is in use (T6.5). Jetty would close it even if an exchange is
         * waiting for an HTTP/2 response, or has acquired it since the timer fired. Until the server's HTTP/2 preface
         * arrives, this timer enforces the connect timeout instead.
         */
        @Override
        protected void onIdleExpired(TimeoutException timeout) {
            if (result == null || expire()) {
                super.onIdleExpired(timeout);
            }
        }

        /**
         * Defers Jetty's close notification, {@code action}, until all fully received HTTP/2 responses have been
         * delivered.
         */
        void afterResponses(Runnable action) {
            Http2Streams http2 = streams;
            if (http2 == null) {
                action.run();
            } else {
                http2.afterResponses(action);
            }
        }

        private boolean expire() {
            Connection connection = result;
            return connection != null && isInPool && !isInUse() && destination.expire(connection);
        }

        @Override
        public void onClose(@Nullable Throwable cause) {
            super.onClose(cause);
            Connection connection = result;
            if (connection != null) {
                destination.closed(connection);
            }
        }

        /**
         * Whether an HTTP/2 exchange is using the connection. Jetty's pool cannot tell after a GOAWAY. Its session is
         * not enough either, because it drops a stream as soon as the last bytes are read, before the exchange ends.
         */
        private boolean isInUse() {
            Http2Streams http2 = streams;
            return hasOpenStreams() || (http2 != null && http2.hasOpenExchanges());
        }

        private boolean hasOpenStreams() {
            EndPoint decrypted = getConnection() instanceof SslConnection tls ? tls.getSslEndPoint() : this;
            return decrypted.getConnection() instanceof HTTP2Connection http2
                    && !http2.getSession().getStreams().isEmpty();
        }
    }

    private final class PlainEndPoint extends SocketEndPoint implements ConnectionInput.Reader {
        private final ConnectionInput input = new ConnectionInput(this::read, getChannel(), false);

        PlainEndPoint(SocketChannel channel, ManagedSelector selector, SelectionKey key, Scheduler scheduler) {
            super(channel, selector, key, scheduler);
        }

        @Override
        public ConnectionInput input() {
            return input;
        }

        @Override
        public int fill(ByteBuffer buffer) throws IOException {
            return input.fill(buffer);
        }

        /** Like Jetty's {@code fill()}, but records a TCP reset, which Jetty reports as a normal EOF. */
        private int read(ByteBuffer buffer) {
            if (isInputShutdown()) {
                return -1;
            }
            int start = BufferUtil.flipToFill(buffer);
            int count;
            try {
                count = getChannel().read(buffer);
            } catch (IOException reset) {
                input.setReset();
                count = -1;
            } finally {
                BufferUtil.flipToFlush(buffer, start);
            }
            if (count > 0) {
                silence.onInput();
                notIdle();
            } else if (count < 0) {
                shutdownInput();
            }
            return count;
        }
    }
}
