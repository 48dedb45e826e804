package dev.pinwheel.etcd.embedded.wire.server;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;

/**
 * A client connection, with methods for injecting faults.
 *
 * <p>Thread-safe. Calls take effect in order. They do nothing after the connection is closed.
 */
public interface ServerConnection {

    /**
     * Returns the certificate of the client; empty if the server does not require one. Call this after a request has
     * arrived.
     */
    Optional<X509Certificate> clientCertificate();

    /** Sends a copy of these bytes as they are, bypassing HTTP framing. */
    void writeRaw(byte[] bytes);

    /** Sends at most {@code bytes} in each interval from now on. */
    void slowDown(int bytes, Duration interval);

    /** Ends {@link #slowDown}. */
    void speedUp();

    /** Resets the connection (RST). Unsent bytes are lost. */
    void reset();

    /** Closes the connection (FIN) after all bytes have been sent. */
    void close();

    /**
     * Closes the connection once the requests in progress are complete. In HTTP/2, first sends GOAWAY so that the
     * client switches to another connection.
     */
    void goAway();

    /**
     * Runs a task later on the server's thread, unless the server has been stopped by then. The task must not block. It
     * waits while the server is paused.
     */
    void schedule(Duration delay, Runnable task);
}
