package dev.pinwheel.etcd.spi.support;

import java.io.IOException;
import java.io.Serial;

/**
 * Explains why an exchange ended on an established connection, for example after RST_STREAM or GOAWAY. If it is a
 * failure's direct cause, the client includes its message in the error that users see.
 *
 * <p>A stream reset has kind CONNECTION_LOST, except for REFUSED_STREAM, which you report with
 * {@link TransportFailures#refused}. NO_ERROR after a complete response is not a failure. The cause can be the stack's
 * own exception, but users may then be told only that the connection was lost. Use this class to show them the error
 * code, or if the stack has no exception for a reset.
 */
public final class StreamEndedException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message such as "the server reset the stream with INTERNAL_ERROR". */
    public StreamEndedException(String message) {
        super(message);
    }
}
