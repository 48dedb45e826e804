package dev.pinwheel.etcd.spi.support;

import java.io.Serial;
import javax.net.ssl.SSLHandshakeException;

/**
 * Says that the server closed the connection during the TLS handshake, as a load balancer without backends does. Use it
 * as a cause of a failure of kind TLS. The client then treats the failure as an outage rather than a misconfiguration,
 * so {@code waitForReady} keeps waiting.
 *
 * <p>You don't need this class if the stack's root cause is a plain I/O error, such as an {@code EOFException}.
 */
public final class HandshakeClosedException extends SSLHandshakeException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Creates the exception. */
    public HandshakeClosedException() {
        super("the server closed the connection during the TLS handshake");
    }
}
