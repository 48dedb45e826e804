package dev.pinwheel.etcd;

import java.io.Serial;
import java.util.concurrent.CompletableFuture;

/**
 * The thread was interrupted (its interrupt flag stays set), or the client was closed during the call. Or the client
 * itself could not go on, for example after an {@link OutOfMemoryError}, which is then the cause.
 *
 * <p>Closing the client usually ends the wait for a lock or a leadership with an {@link IllegalStateException} instead.
 */
public final class CallCancelledException extends ContextException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message names the call and what ended it. */
    public CallCancelledException(String message, Outcome outcome) {
        super(message, outcome);
    }

    /** Creates an exception for a call that a failure inside the client has ended. */
    public CallCancelledException(String message, Outcome outcome, Throwable cause) {
        super(message, outcome, cause);
    }

    /** Creates an exception for a write with an unknown outcome, about which the client will learn more. */
    public CallCancelledException(String message, CompletableFuture<Boolean> wasApplied) {
        super(message, wasApplied);
    }
}
