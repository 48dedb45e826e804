package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.spi.support.HandshakeClosedException;
import dev.pinwheel.etcd.spi.support.TransportFailures;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.apache.hc.client5.http.ClientProtocolException;
import org.apache.hc.client5.http.impl.DefaultSchemePortResolver;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.MalformedChunkCodingException;
import org.apache.hc.core5.http.MessageConstraintException;
import org.apache.hc.core5.http.RequestNotExecutedException;
import org.apache.hc.core5.http.TruncatedChunkException;
import org.apache.hc.core5.http2.H2Error;
import org.apache.hc.core5.http2.H2StreamResetException;
import org.jspecify.annotations.Nullable;

/**
 * Translates HttpClient's exceptions, based on their type and whether the request may have been sent (T5).
 *
 * @param asked the request URI
 */
record Failures(URI asked) {
    private static final String HANDSHAKE_CLOSED = "TLS handshake failed";

    /** Returns the exception that keeps HttpClient from sending the request of an exchange that has ended. */
    static IOException endedBeforeSending() {
        return new IOException("the exchange was aborted before its request was sent");
    }

    /** Returns the exception that keeps HttpClient from sending a request again. */
    static IOException secondSending() {
        return new IOException("a customizer tried to retry a request that the server may have processed."
                + " Disable retries in the customizer");
    }

    /**
     * Wraps a {@link LinkageError} caused by mismatched library versions. Left unwrapped, it would kill HttpCore's I/O
     * thread without telling any exchange why.
     */
    static IOException asException(LinkageError error) {
        return new IOException(error);
    }

    /** Describes why HttpClient did not accept a request. */
    TransportException unsendable(Throwable refused) {
        return TransportFailures.notAccepted(asked, refused);
    }

    /**
     * Classifies a failure that occurred after HttpClient accepted the request.
     *
     * <p>Only {@code maybeSent} determines whether the request was sent (T5.3). HttpCore reports
     * {@link RequestNotExecutedException} if it finds the connection closed after queueing a request, but over HTTP/1.1
     * its I/O thread may have sent the request in between.
     */
    TransportException classify(Throwable failure, boolean maybeSent) {
        if (!maybeSent && failure instanceof RequestNotExecutedException) {
            return refused(failure, false); // A pooled connection had ended before it could take the request.
        }
        Kind kind = maybeSent ? afterSending(failure) : beforeSending(failure);
        return TransportFailures.failed(asked, kind, maybeSent, withTypeIfHandshakeClosed(failure));
    }

    /** Only its message tells HttpCore's exception for a handshake that the server has closed from other failures. */
    private static Throwable withTypeIfHandshakeClosed(Throwable failure) {
        boolean isClosed = failure instanceof SSLHandshakeException && HANDSHAKE_CLOSED.equals(failure.getMessage());
        return isClosed ? new HandshakeClosedException().initCause(failure) : failure;
    }

    /** Adds the proxy to a connect failure, if HttpClient chose one for the request. */
    static TransportException withProxy(TransportException failure, @Nullable HttpHost proxy) {
        return proxy == null
                ? failure
                : failure.viaProxy(proxy.getHostName(), DefaultSchemePortResolver.INSTANCE.resolve(proxy));
    }

    TransportException afterGoAway(Throwable failure) {
        return TransportFailures.afterGoAway(asked, failure);
    }

    TransportException refused(Throwable failure, boolean maybeSent) {
        return TransportFailures.refused(asked, maybeSent, failure);
    }

    private static Kind beforeSending(Throwable failure) {
        if (failure instanceof SocketTimeoutException) {
            return Kind.CONNECT_TIMEOUT;
        }
        if (failure instanceof SSLException) {
            return Kind.TLS;
        }
        return failure instanceof IOException ? Kind.CONNECT_FAILED : Kind.OTHER;
    }

    private static Kind afterSending(Throwable failure) {
        if (failure instanceof SSLHandshakeException) {
            // In TLS 1.3, the server rejects a client certificate after the client's handshake has finished (T5.6).
            return Kind.TLS;
        }
        if (isMalformed(failure)) {
            return Kind.PROTOCOL;
        }
        return failure instanceof IOException ? Kind.CONNECTION_LOST : Kind.OTHER;
    }

    /** Returns whether an HTTP/2 stream was refused, by the server or by a connection that has ended. */
    static boolean isRefusal(Throwable failure) {
        return failure instanceof RequestNotExecutedException
                || (failure instanceof H2StreamResetException reset
                        && reset.getCode() == H2Error.REFUSED_STREAM.getCode());
    }

    private static boolean isMalformed(Throwable failure) {
        return failure instanceof HttpException
                || failure instanceof ClientProtocolException
                || failure instanceof MessageConstraintException
                || (failure instanceof MalformedChunkCodingException && !(failure instanceof TruncatedChunkException));
    }
}
