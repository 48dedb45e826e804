package dev.pinwheel.etcd;

import java.io.Serial;
import java.util.concurrent.CompletableFuture;

/**
 * The caller's side has ended the call: its deadline has passed, its thread was interrupted, or the client was closed.
 * Go's client returns the error of the context in these cases.
 */
public abstract sealed class ContextException extends EtcdException
        permits CallCancelledException, DeadlineExceededException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Creates an exception of the family. */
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
