package dev.pinwheel.etcd.transport.jetty;

import dev.pinwheel.etcd.spi.support.HandshakeClosedException;
import dev.pinwheel.etcd.spi.support.TransportFailures;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.ClientConnector;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslHandshakeListener;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * A temporary connection that runs the TLS handshake within the connect timeout (T5.2), then upgrades to the HTTP
 * connection. This stops Jetty from starting a request, which would mark it as sent, before the handshake has succeeded
 * (T5.3).
 */
final class HandshakeConnection extends AbstractConnection implements SslHandshakeListener {

    /** Receives the handshake's result. If {@link #succeeded} throws, {@link #failed} is also called. */
    interface Outcome {

        /** Creates the connection that replaces this one. */
        Connection succeeded() throws IOException;

        /** Reports that the connection could not be opened. */
        void failed(Throwable failure);
    }

    private final Scheduler scheduler;
    private final long millis;
    private final Outcome outcome;
    private final AtomicBoolean decided = new AtomicBoolean();
    private volatile boolean succeeded;
    private volatile Scheduler.@Nullable Task timer;

    /** Prepares the handshake, which starts when Jetty opens the connection. */
    HandshakeConnection(EndPoint endPoint, ClientConnector connector, long millis, Outcome outcome) {
        super(endPoint, connector.getExecutor());
        this.scheduler = connector.getScheduler();
        this.millis = millis;
        this.outcome = outcome;
    }

    @Override
    public void onOpen() {
        super.onOpen();
        timer = scheduler.schedule(this::timedOut, millis, TimeUnit.MILLISECONDS);
        try {
            getEndPoint().flush(BufferUtil.EMPTY_BUFFER);
            proceed();
        } catch (IOException broken) {
            fail(broken);
        }
    }

    @Override
    public void onFillable() {
        try {
            int filled;
            do {
                filled = getEndPoint().fill(BufferUtil.EMPTY_BUFFER);
            } while (filled > 0 && !succeeded);
            if (filled < 0 && !succeeded) {
                throw new HandshakeClosedException();
            }
            proceed();
        } catch (IOException broken) {
            fail(broken);
        }
    }

    @Override
    public void handshakeSucceeded(Event event) {
        succeeded = true;
    }

    @Override
    public void handshakeFailed(Event event, Throwable failure) {
        fail(failure);
    }

    @Override
    public void onFillInterestedFailed(Throwable failure) {
        fail(failure);
    }

    @Override
    public void onClose(@Nullable Throwable failure) {
        super.onClose(failure);
        fail(failure == null ? new ClosedChannelException() : failure);
    }

    private void proceed() throws IOException {
        if (!succeeded) {
            fillInterested();
        } else if (decide()) {
            try {
                getEndPoint().upgrade(outcome.succeeded());
            } catch (IOException | RuntimeException broken) {
                outcome.failed(broken);
                getEndPoint().close(broken);
            }
        }
    }

    private void timedOut() {
        fail(new SocketTimeoutException("the server did not finish the TLS handshake within the connect timeout"));
    }

    private void fail(Throwable failure) {
        if (decide()) {
            outcome.failed(
                    failure instanceof SocketTimeoutException ? failure : TransportFailures.ofHandshake(failure));
            getEndPoint().close(failure);
        }
    }

    private boolean decide() {
        boolean first = decided.compareAndSet(false, true);
        Scheduler.Task running = timer;
        if (first && running != null) {
            running.cancel();
        }
        return first;
    }
}
