package dev.pinwheel.etcd.internal.v3.wire;

import java.io.Serial;

/** Thrown when a response is not a valid etcd message. The exception message gives the reason on one line. */
public final class MalformedMessageException extends Exception {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Creates an exception with a one-line reason. */
    public MalformedMessageException(String reason) {
        super(reason);
    }
}
