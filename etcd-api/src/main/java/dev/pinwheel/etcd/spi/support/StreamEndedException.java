package dev.pinwheel.etcd.spi.support;

import java.io.IOException;
import java.io.Serial;

/**
 * The cause of a failure, whose message says why an open connection has ended an exchange. The client shows it to its
 * users.
 */
public final class StreamEndedException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message such as "the server reset the stream with INTERNAL_ERROR". */
    public StreamEndedException(String message) {
        super(message);
    }
}
