package dev.pinwheel.etcd.transport.jetty;

import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.spi.support.TransportFailures;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.channels.UnresolvedAddressException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.eclipse.jetty.client.HttpResponseException;
import org.eclipse.jetty.client.RetryableRequestException;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http2.ErrorCode;

/**
 * Translates Jetty's exceptions, by their type and by how far the exchange had come (T5).
 *
 * @param asked where the request was to go
 */
record Failures(URI asked) {
    private static final int MAX_SHOWN = 200;

    /** Describes why Jetty did not accept a request. */
    TransportException unsendable(Throwable refused) {
        return TransportFailures.notAccepted(asked, refused);
    }

    /**
     * Describes why an exchange failed that Jetty had accepted.
     *
     * @param begun whether Jetty had started to send the request
     * @param connectionEnded whether the server had ended the connection
     */
    TransportException classify(Throwable failure, boolean begun, boolean connectionEnded) {
        if (failure instanceof TransportException ours) {
            return new TransportException(ours.kind(), !begun, String.valueOf(ours.getMessage()), ours.getCause());
        }
        Kind kind = begun ? afterBegin(failure, connectionEnded) : beforeBegin(failure);
        return TransportFailures.failed(asked, kind, begun, readable(failure, connectionEnded));
    }

    TransportException afterGoAway(Throwable failure) {
        return TransportFailures.afterGoAway(asked, readable(failure, false));
    }

    /** Describes a failure for which {@link #isRefusal} holds. */
    TransportException refused(Throwable failure, boolean maybeSent) {
        return TransportFailures.refused(asked, maybeSent && !isTooLate(failure), readable(failure, false));
    }

    /** Returns whether an HTTP/2 stream was refused, by the server or by a connection that is ending. */
    static boolean isRefusal(Throwable failure) {
        return isRefusedStream(failure) || isTooLate(failure);
    }

    /** Returns whether Jetty has opened no stream, because the server allows no more. Only the message tells. */
    static boolean isOverStreamLimit(Throwable failure) {
        return failure instanceof IllegalStateException
                && String.valueOf(failure.getMessage()).startsWith("Max local stream count");
    }

    private static Kind beforeBegin(Throwable failure) {
        if (failure instanceof SocketTimeoutException || failure instanceof TimeoutException) {
            return Kind.CONNECT_TIMEOUT; // Of TCP and TLS, or of HTTP/2, whose first frames have not arrived.
        }
        if (failure instanceof SSLException) {
            return Kind.TLS;
        }
        if (failure instanceof RejectedExecutionException) {
            return Kind.CAPACITY;
        }
        boolean unreachable = failure instanceof IOException || failure instanceof UnresolvedAddressException;
        return unreachable ? Kind.CONNECT_FAILED : Kind.OTHER;
    }

    private static Kind afterBegin(Throwable failure, boolean connectionEnded) {
        if (failure instanceof SSLHandshakeException) {
            return Kind.TLS; // A client certificate refused late, in TLS 1.3 (T5.6).
        }
        if (isMalformed(failure)) {
            return connectionEnded ? Kind.CONNECTION_LOST : Kind.PROTOCOL; // Half a head is malformed, too (T5.7).
        }
        return failure instanceof IOException || failure instanceof TimeoutException || isRefusal(failure)
                ? Kind.CONNECTION_LOST
                : Kind.OTHER;
    }

    /**
     * Jetty's parser reports a malformed response as an error with the response's status. If assertions are enabled, it
     * fails one of its own when that status is a success, such as 200.
     */
    private static boolean isMalformed(Throwable failure) {
        return failure instanceof HttpResponseException
                || failure instanceof HttpException
                || failure instanceof AssertionError;
    }

    /** By GOAWAY, or by RST_STREAM, of which Jetty keeps no more than the name of its code, as the message. */
    private static boolean isRefusedStream(Throwable failure) {
        return failure instanceof RetryableRequestException
                || ErrorCode.toString(ErrorCode.REFUSED_STREAM_ERROR.code, "").equals(failure.getMessage());
    }

    /** Whether GOAWAY arrived just before Jetty would have opened the stream. Only the message tells. */
    private static boolean isTooLate(Throwable failure) {
        return failure instanceof IllegalStateException && "session closed".equals(failure.getMessage());
    }

    /** Replaces an exception whose message is a dump of Jetty's objects: the client shows it to its users (E10). */
    private static Throwable readable(Throwable failure, boolean connectionEnded) {
        if (failure instanceof SSLHandshakeException || failure instanceof SSLPeerUnverifiedException) {
            return failure; // Its message names the hosts of the certificate, which may be many.
        }
        String message = String.valueOf(failure.getMessage());
        if (message.length() <= MAX_SHOWN && !message.contains("@")) {
            return failure;
        }
        return new IOException(
                connectionEnded || failure instanceof EOFException ? "unexpected end of the stream" : reason(failure),
                failure);
    }

    private static String reason(Throwable failure) {
        return failure.getCause() instanceof HttpException malformed
                ? malformed.getReason()
                : failure.getClass().getSimpleName();
    }
}
