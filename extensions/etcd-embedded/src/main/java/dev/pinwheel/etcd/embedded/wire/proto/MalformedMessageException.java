package dev.pinwheel.etcd.embedded.wire.proto;

import java.io.Serial;

/** Thrown if the input is not a valid protobuf message of the expected type. */
public final class MalformedMessageException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    MalformedMessageException(String message) {
        super(message, null, false, false);
    }

    /** Returns the text that gRPC sends to the client. */
    public String text() {
        return String.valueOf(getMessage());
    }
}
