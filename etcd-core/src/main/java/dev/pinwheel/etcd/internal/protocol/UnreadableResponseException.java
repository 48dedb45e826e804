package dev.pinwheel.etcd.internal.protocol;

import java.io.Serial;

/** Thrown if a response cannot be decoded. Its message completes "ENDPOINT responded to REQUEST with ...". */
public final class UnreadableResponseException extends Exception {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Creates an exception that describes what is wrong with the response. */
    public UnreadableResponseException(String fault) {
        super(fault);
    }

    /** Creates an exception that describes what is wrong with the response, with the decoder's error as its cause. */
    public UnreadableResponseException(String fault, Throwable cause) {
        super(fault, cause);
    }

    public String fault() {
        return String.valueOf(getMessage());
    }
}
