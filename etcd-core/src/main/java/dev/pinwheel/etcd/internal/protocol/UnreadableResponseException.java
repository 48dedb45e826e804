package dev.pinwheel.etcd.internal.protocol;

import java.io.Serial;

/** A response is invalid. The message follows "http://… answered GET … with". */
public final class UnreadableResponseException extends Exception {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Says what is wrong. */
    public UnreadableResponseException(String fault) {
        super(fault);
    }

    /** Says what is wrong, and what found it. */
    public UnreadableResponseException(String fault, Throwable cause) {
        super(fault, cause);
    }

    public String fault() {
        return String.valueOf(getMessage());
    }
}
