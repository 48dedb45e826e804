package dev.pinwheel.etcd.spi;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.CheckReturnValue;
import java.io.IOException;
import java.io.Serial;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Describes how an exchange failed. The cause, if any, is usually the HTTP stack's own exception.
 *
 * <p>Use {@link #provesUnprocessed()} to decide whether a write is safe to retry. The kind alone is not enough.
 */
public final class TransportException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** The kinds of failures. */
    public enum Kind {
        /** The server refused the connection, is unreachable, or its host name is unknown. */
        CONNECT_FAILED(true),
        /** The connect timeout expired during the TCP connect, the TLS handshake or the wait for HTTP/2 SETTINGS. */
        CONNECT_TIMEOUT(true),
        /** The TLS handshake failed, for example because of an untrusted certificate. */
        TLS(false),
        /** A client-side limit was reached. */
        CAPACITY(true),
        /**
         * An HTTP/2 server refused the request. The request may still have been processed, because a proxy can refuse a
         * request that it has already forwarded. Check {@link TransportException#provesUnprocessed()}.
         */
        UNPROCESSED(true),
        /** The connection ended before the response was complete. */
        CONNECTION_LOST(false),
        /** The response was not valid HTTP. */
        PROTOCOL(false),
        /** The listener cancelled the exchange. */
        CANCELLED(false),
        /** The transport was closed. */
        CLOSED(false),
        /** The listener threw an exception, or requested less than one chunk. */
        LISTENER(false),
        /** Anything else. */
        OTHER(false);

        private final boolean neverSent;

        Kind(boolean neverSent) {
            this.neverSent = neverSent;
        }
    }

    private final Kind kind;
    private final boolean requestNotSent;
    private final boolean isProvedRefusal;
    private final boolean followsGoAway;
    private final @Nullable String proxy;

    /**
     * Creates an exception. If the kind is UNPROCESSED, {@link #provesUnprocessed()} returns false, which is correct
     * for a REFUSED_STREAM received after the whole request was sent. Use {@link #afterGoAway} or
     * {@link #refusedWhileSending} for a refused request that was certainly not processed.
     *
     * @param requestNotSent whether it is certain that the server has not received the whole request. Always true for
     *     CONNECT_FAILED, CONNECT_TIMEOUT, CAPACITY and UNPROCESSED
     * @param message what happened; made printable and shortened to 200 characters
     * @param cause the HTTP stack's exception, if there is one
     * @throws IllegalArgumentException if {@code requestNotSent} is false for one of these kinds
     */
    public TransportException(Kind kind, boolean requestNotSent, String message, @Nullable Throwable cause) {
        this(kind, requestNotSent, false, false, null, message, cause);
    }

    private TransportException(
            Kind kind,
            boolean requestNotSent,
            boolean isProvedRefusal,
            boolean followsGoAway,
            @Nullable String proxy,
            String message,
            @Nullable Throwable cause) {
        super(ServerText.printable(requireNonNull(message, "message")), cause);
        this.kind = requireNonNull(kind, "kind");
        this.requestNotSent = requestNotSent;
        this.isProvedRefusal = isProvedRefusal;
        this.followsGoAway = followsGoAway;
        this.proxy = proxy;
        if (kind.neverSent && !requestNotSent) {
            throw new IllegalArgumentException(
                    "requestNotSent must be true for kind " + kind + ", which applies only to unsent requests");
        }
    }

    /**
     * Creates an UNPROCESSED exception for a request that was not processed because of a GOAWAY. Either the request was
     * never sent because the connection is shutting down, or its stream ID is greater than the GOAWAY frame's last
     * stream ID.
     */
    public static TransportException afterGoAway(String message, @Nullable Throwable cause) {
        return new TransportException(Kind.UNPROCESSED, true, true, true, null, message, cause);
    }

    /**
     * Creates an UNPROCESSED exception for a request that was refused before its body was fully sent. The rest of the
     * body must never be sent. Do not use this once any part of an open body has been sent, because the server acts on
     * each part.
     */
    public static TransportException refusedWhileSending(String message, @Nullable Throwable cause) {
        return new TransportException(Kind.UNPROCESSED, true, true, false, null, message, cause);
    }

    /**
     * Returns a copy that names the proxy through which the transport tried to connect, so that error messages can show
     * it. Returns this exception unless its kind is CONNECT_FAILED or CONNECT_TIMEOUT.
     */
    @CheckReturnValue
    public TransportException viaProxy(String host, int port) {
        if (kind != Kind.CONNECT_FAILED && kind != Kind.CONNECT_TIMEOUT) {
            return this;
        }
        boolean needsBrackets = host.contains(":") && !host.startsWith("[");
        String address = (needsBrackets ? "[" + host + "]" : host) + ":" + port;
        return new TransportException(
                kind, true, false, false, address, getMessage() + " (via proxy " + address + ")", getCause());
    }

    /** Returns the {@code host:port} that was passed to {@link #viaProxy}, if any. */
    public Optional<String> proxy() {
        return Optional.ofNullable(proxy);
    }

    /** Returns the kind of failure. */
    public Kind kind() {
        return kind;
    }

    /**
     * Returns whether it is certain that the server has not received the whole request. For UNPROCESSED this is always
     * true, but may only reflect what the server claims. Check {@link #provesUnprocessed()} before you retry a write.
     */
    public boolean requestNotSent() {
        return requestNotSent;
    }

    /**
     * Returns whether it is certain that no server has acted on the request, or will. Only then is it safe to retry a
     * write. True for {@link #afterGoAway} and {@link #refusedWhileSending}, and for {@link #requestNotSent()} with any
     * kind but UNPROCESSED.
     */
    public boolean provesUnprocessed() {
        return kind == Kind.UNPROCESSED ? isProvedRefusal : requestNotSent;
    }

    /**
     * Returns whether {@link #afterGoAway} created this exception. Healthy servers also send GOAWAY, to recycle
     * connections.
     */
    public boolean followsGoAway() {
        return followsGoAway;
    }
}
