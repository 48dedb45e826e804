package dev.pinwheel.etcd.spi.support;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Decides whether a connection should end with a TCP reset instead of a graceful close. Use one instance per
 * connection. Thread-safe.
 *
 * <p>After a graceful close, the kernel keeps retransmitting unacknowledged data. A write that the client has abandoned
 * can then reach etcd when the network recovers, and overwrite a newer value. A reset discards that data. Servers and
 * load balancers log resets as errors, so only a <i>silent</i> connection is reset: one that has received nothing in
 * the 500 ms or more since a request started.
 */
public final class ConnectionSilence {
    /** Far longer than a normal response takes, but shorter than the client waits before it replaces a connection. */
    private static final long MIN_SILENCE_NANOS = Duration.ofMillis(500).toNanos();

    private static final long NOT_WAITING = Long.MIN_VALUE;

    private final LongSupplier clock;
    private volatile long waitingSince = NOT_WAITING;

    /** Creates the state for a new connection. */
    public ConnectionSilence() {
        this(System::nanoTime);
    }

    ConnectionSilence(LongSupplier clock) {
        this.clock = clock;
    }

    /**
     * Records a request. Call this before sending it, so that its response cannot be recorded first.
     *
     * @param method the HTTP method. A GET is ignored, because it changes nothing and may be a long poll
     */
    public void onRequest(String method) {
        if (waitingSince == NOT_WAITING && !method.equals("GET")) {
            waitingSince = clock.getAsLong();
        }
    }

    /** Records that at least one byte has arrived. */
    public void onInput() {
        waitingSince = NOT_WAITING;
    }

    /** Returns whether the connection should be reset if it is closed now. */
    public boolean isSilent() {
        long since = waitingSince;
        return since != NOT_WAITING && clock.getAsLong() - since >= MIN_SILENCE_NANOS;
    }

    /**
     * Makes the socket's {@code close()} send a reset if the connection is silent. Call this just before closing it.
     *
     * @param socket the TCP socket, underneath any TLS layer
     */
    public void beforeClose(Socket socket) {
        if (isSilent()) {
            setResetOnClose(socket, true);
        }
    }

    /**
     * Sets whether closing the socket sends a reset ({@code SO_LINGER} 0). Does nothing if the socket is closed or
     * rejects the option.
     *
     * <p>An interrupt closes a blocking channel without a call to {@link #beforeClose}. For such a channel, turn this
     * on in advance, and turn it off when the response arrives.
     */
    public static void setResetOnClose(Socket socket, boolean resets) {
        try {
            socket.setSoLinger(resets, 0);
        } catch (IOException | UnsupportedOperationException rejected) {
            // The reset is only a precaution, and the caller must still be able to close the socket.
        }
    }
}
