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
 * Translates Jetty's exceptions, based on their type and the exchange's progress (T5).
 *
 * @param asked the request URI
 */
record Failures(URI asked) {
    private static final int MAX_SHOWN = 200;

    /** Describes why Jetty did not accept a request. */
    TransportException unsendable(Throwable refused) {
        return TransportFailures.notAccepted(asked, refused);
    }

    /**
     * Classifies a failure that occurred after Jetty accepted the request.
     *
     * @param begun whether Jetty had started to send the request
     * @param connectionEnded whether the server had closed the connection
     */
    TransportException classify(Throwable failure, boolean begun, boolean connectionEnded) {
        if (failure instanceof TransportException ours) {
            return new TransportException(ours.kind(), !begun, String.valueOf(ours.getMessage()), ours.getCause());
        }
        if (!begun
                && failure instanceof HttpResponseException tunnel
                && tunnel.getCause() == null
                && tunnel.getResponse().getStatus() >= 300) {
            // Only a proxy's response to CONNECT can arrive before the request is sent. If there is a cause, Jetty
            // could not parse that response, and has made up the status.
            String reason = "the proxy rejected CONNECT with status "
                    + tunnel.getResponse().getStatus();
            return TransportFailures.failed(asked, Kind.CONNECT_FAILED, false, new IOException(reason));
        }
        Kind kind = begun ? afterBegin(failure, connectionEnded) : beforeBegin(failure);
        return TransportFailures.failed(asked, kind, begun, readable(failure, connectionEnded));
    }

    TransportException afterGoAway(Throwable failure) {
        return TransportFailures.afterGoAway(asked, readable(failure, false));
    }

    /** Describes the failure of a refused stream. */
    TransportException refused(Throwable failure, boolean maybeSent) {
        return TransportFailures.refused(asked, maybeSent && !isTooLate(failure), readable(failure, false));
    }

    /** Returns whether an HTTP/2 stream was refused, by the server or by a connection that is ending. */
    static boolean isRefusal(Throwable failure) {
        return isRefusedStream(failure) || isTooLate(failure);
    }

    /**
     * Returns whether Jetty could not open a stream because of the server's stream limit. Matches the message, because
     * Jetty has no exception type for this.
     */
    static boolean isOverStreamLimit(Throwable failure) {
        return failure instanceof IllegalStateException
                && String.valueOf(failure.getMessage()).startsWith("Max local stream count");
    }

    private static Kind beforeBegin(Throwable failure) {
        if (failure instanceof SocketTimeoutException || failure instanceof TimeoutException) {
            // During the TCP connect, the TLS handshake or the wait for the HTTP/2 preface.
            return Kind.CONNECT_TIMEOUT;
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
            // In TLS 1.3, the server rejects a client certificate after the client's handshake has finished (T5.6).
            return Kind.TLS;
        }
        if (isMalformed(failure)) {
            // Jetty also reports truncated headers as malformed, but that is a lost connection (T5.7).
            return connectionEnded ? Kind.CONNECTION_LOST : Kind.PROTOCOL;
        }
        return failure instanceof IOException || failure instanceof TimeoutException || isRefusal(failure)
                ? Kind.CONNECTION_LOST
                : Kind.OTHER;
    }

    /**
     * Whether Jetty's parser rejected the response. The parser reports this as an HTTP error that carries the
     * response's status. With assertions enabled, a success status such as 200 triggers an {@link AssertionError} in
     * Jetty instead.
     */
    private static boolean isMalformed(Throwable failure) {
        return failure instanceof HttpResponseException
                || failure instanceof HttpException
                || failure instanceof AssertionError;
    }

    /**
     * Whether the server refused the stream with GOAWAY or a REFUSED_STREAM reset. For RST_STREAM, Jetty exposes the
     * error code only as the exception's message.
     */
    private static boolean isRefusedStream(Throwable failure) {
        return failure instanceof RetryableRequestException
                || ErrorCode.toString(ErrorCode.REFUSED_STREAM_ERROR.code, "").equals(failure.getMessage());
    }

    /**
     * Whether a GOAWAY arrived just before Jetty could open the stream. Matches the message, because Jetty has no
     * exception type for this.
     */
    private static boolean isTooLate(Throwable failure) {
        return failure instanceof IllegalStateException && "session closed".equals(failure.getMessage());
    }

    /** Wraps an exception whose message is a dump of Jetty's internal objects, because users see that message (E10). */
    private static Throwable readable(Throwable failure, boolean connectionEnded) {
        if (failure instanceof SSLHandshakeException || failure instanceof SSLPeerUnverifiedException) {
            return failure; // Keep even a long message, because it lists the certificate's hostnames.
        }
        String message = String.valueOf(failure.getMessage());
        if (message.length() <= MAX_SHOWN && !message.contains("@")) {
            return failure;
        }
        return new IOException(
                connectionEnded || failure instanceof EOFException ? "unexpected end of stream" : reason(failure),
                failure);
    }

    private static String reason(Throwable failure) {
        return failure.getCause() instanceof HttpException malformed
                ? malformed.getReason()
                : failure.getClass().getSimpleName();
    }
}
