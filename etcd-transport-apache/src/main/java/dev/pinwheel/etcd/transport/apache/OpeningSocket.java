package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.support.TransportFailures;
import java.io.IOException;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.hc.client5.http.ConnectTimeoutException;
import org.apache.hc.client5.http.ssl.TlsSocketStrategy;
import org.apache.hc.core5.concurrent.Cancellable;

/**
 * The socket of a connection that is being opened. A timer or a cancellation may close it, but only until the
 * connection is ready. After that it belongs to the exchange that uses the connection.
 */
final class OpeningSocket implements Cancellable {

    private enum Outcome {
        OPENING,
        READY,
        CANCELLED,
        LATE
    }

    private final Socket socket;
    private final AtomicReference<Outcome> outcome = new AtomicReference<>(Outcome.OPENING);
    private boolean connected;

    /** Creates the socket from a {@link SocketChannel}, so that blocking on it is interruptible. */
    OpeningSocket() throws IOException {
        socket = SocketChannel.open().socket();
    }

    Socket socket() {
        return socket;
    }

    /** Wraps {@code tls} to record that the TCP connect succeeded and the handshake has started. */
    TlsSocketStrategy noting(TlsSocketStrategy tls) {
        return (plain, host, port, attachment, context) -> {
            connected = true;
            return tls.upgrade(plain, host, port, attachment, context);
        };
    }

    /** Whether the TCP connect succeeded and the TLS handshake has started. */
    boolean wasAccepted() {
        return connected;
    }

    void ready() throws IOException {
        if (!outcome.compareAndSet(Outcome.OPENING, Outcome.READY)) {
            throw new IOException("the connection was cancelled just before it was ready");
        }
    }

    void late() {
        closeAs(Outcome.LATE);
    }

    @Override
    public boolean cancel() {
        return closeAs(Outcome.CANCELLED);
    }

    private boolean closeAs(Outcome how) {
        boolean first = outcome.compareAndSet(Outcome.OPENING, how);
        if (first) {
            try {
                socket.close();
            } catch (IOException gone) {
                // The socket is closed even if close() throws.
            }
        }
        return first;
    }

    /** Closes the socket, and translates the failure. */
    IOException failed(IOException failure) {
        cancel();
        if (outcome.get() == Outcome.LATE) {
            IOException timeout = new ConnectTimeoutException(
                    connected
                            ? "the server did not finish the TLS handshake within the connect timeout"
                            : "the server did not accept the connection within the connect timeout");
            timeout.initCause(failure);
            return timeout;
        }
        return connected ? TransportFailures.ofHandshake(failure) : failure;
    }
}
