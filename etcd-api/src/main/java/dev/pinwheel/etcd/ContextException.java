package dev.pinwheel.etcd;

import java.io.Serial;
import java.util.concurrent.CompletableFuture;

/**
 * The call was ended on the client side: its deadline passed, its thread was interrupted, or the client was closed.
 * This corresponds to a context error in the Go client.
 */
public abstract sealed class ContextException extends EtcdException
        permits CallCancelledException, DeadlineExceededException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Constructor for subclasses. */
    protected ContextException(String message, Outcome outcome) {
        super(message, outcome, null);
    }

    ContextException(String message, Outcome outcome, Throwable cause) {
        super(message, outcome, cause);
    }

    ContextException(String message, CompletableFuture<Boolean> wasApplied) {
        super(message, wasApplied);
    }
}
