package dev.pinwheel.etcd.spi.support;

import java.io.IOException;
import java.io.Serial;

/**
 * Explains why an exchange ended on an established connection, for example after RST_STREAM or GOAWAY. Adapters use it
 * as a failure's cause, and the client includes its message in the error that users see.
 */
public final class StreamEndedException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message such as "the server reset the stream with INTERNAL_ERROR". */
    public StreamEndedException(String message) {
        super(message);
    }
}
