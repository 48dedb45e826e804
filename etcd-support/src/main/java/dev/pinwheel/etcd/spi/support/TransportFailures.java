package dev.pinwheel.etcd.spi.support;

import dev.pinwheel.etcd.spi.HttpUris;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import java.net.URI;
import javax.net.ssl.SSLException;

/** Describes failures in the same words for every HTTP stack. */
public final class TransportFailures {
    private TransportFailures() {}

    /**
     * Creates the exception for an exchange that failed after the HTTP stack accepted it. For UNPROCESSED, use
     * {@link #afterGoAway} or {@link #refused} instead, because with that kind this method never sets
     * {@link TransportException#provesUnprocessed()}.
     *
     * @param asked the URI of the request
     * @param maybeSent whether the server may have received the request
     * @param cause the HTTP stack's exception
     */
    public static TransportException failed(URI asked, Kind kind, boolean maybeSent, Throwable cause) {
        boolean notSent = !maybeSent || kind == Kind.UNPROCESSED;
        return new TransportException(kind, notSent, message(asked, describe(kind), cause), cause);
    }

    /**
     * Creates the exception for a request that was not processed because of a GOAWAY. See
     * {@link TransportException#afterGoAway}.
     */
    public static TransportException afterGoAway(URI asked, Throwable cause) {
        return TransportException.afterGoAway(message(asked, describe(Kind.UNPROCESSED), cause), cause);
    }

    /**
     * Creates the exception for a refused request, as after REFUSED_STREAM.
     *
     * @param maybeSent whether the whole request or any part of an open body may have been sent. If so, the refusal
     *     does not prove that the request was unprocessed
     */
    public static TransportException refused(URI asked, boolean maybeSent, Throwable cause) {
        return maybeSent
                ? new TransportException(
                        Kind.UNPROCESSED,
                        true,
                        message(asked, "the request was refused after it was sent", cause),
                        cause)
                : TransportException.refusedWhileSending(message(asked, describe(Kind.UNPROCESSED), cause), cause);
    }

    private static String message(URI asked, String what, Throwable cause) {
        return HttpUris.origin(asked) + ": " + what + ": " + messageOf(cause);
    }

    /**
     * Creates the exception for a request that the HTTP stack rejected, or cannot send unchanged.
     *
     * @param asked the URI of the request
     * @param cause the reason
     */
    public static TransportException notAccepted(URI asked, Throwable cause) {
        String message = HttpUris.origin(asked) + ": the request cannot be sent: " + messageOf(cause);
        return new TransportException(Kind.OTHER, true, message, cause);
    }

    /** Returns what a kind of failure means, for messages. */
    public static String describe(Kind kind) {
        return switch (kind) {
            case CONNECT_FAILED -> "cannot connect";
            case CONNECT_TIMEOUT ->
                "the connect timeout expired while connecting or waiting for the server's handshake";
            case TLS -> "the TLS handshake failed";
            case CAPACITY -> "a client-side limit was reached";
            case UNPROCESSED -> "the server did not process the request";
            case CONNECTION_LOST -> "the connection was lost before the response was complete";
            case PROTOCOL -> "the response is not valid HTTP";
            case CANCELLED -> "the exchange was cancelled";
            case CLOSED -> "the transport was closed";
            case LISTENER -> "the client failed to process the response";
            case OTHER -> "the transport failed";
        };
    }

    /**
     * Wraps a handshake failure in an {@link SSLException}, unless it already is one. Some servers reject a handshake
     * by resetting the connection, which would otherwise not look like a TLS failure.
     *
     * @param failure any exception between the TCP connect and the end of the handshake
     */
    public static SSLException ofHandshake(Throwable failure) {
        return failure instanceof SSLException already
                ? already
                : new SSLException("the connection failed during the TLS handshake: " + failure, failure);
    }

    /** Returns the exception's message, or the name of its class if it has none. */
    public static String messageOf(Throwable cause) {
        String message = cause.getMessage();
        return message == null || message.isBlank() ? cause.getClass().getSimpleName() : message;
    }
}
