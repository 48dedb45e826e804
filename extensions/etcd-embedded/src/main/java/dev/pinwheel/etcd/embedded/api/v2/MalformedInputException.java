package dev.pinwheel.etcd.embedded.api.v2;

import java.io.Serial;

/** Thrown for malformed JSON or percent-encoding. */
final class MalformedInputException extends Exception {
    @Serial
    private static final long serialVersionUID = 1;

    MalformedInputException(String message) {
        super(message, null, false, false);
    }

    String message() {
        return String.valueOf(getMessage());
    }
}
