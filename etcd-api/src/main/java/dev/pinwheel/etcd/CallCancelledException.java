package dev.pinwheel.etcd;

import java.io.Serial;
import java.util.concurrent.CompletableFuture;

/**
 * Thrown if the thread is interrupted (its interrupt flag stays set) or the client is closed during a call. Also thrown
 * after an internal failure such as an {@link OutOfMemoryError}, which is then the cause.
 *
 * <p>A call that is waiting for a lock or leadership usually throws an {@link IllegalStateException} instead when the
 * client is closed.
 */
public final class CallCancelledException extends ContextException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message names the call and what ended it. */
    public CallCancelledException(String message, Outcome outcome) {
        super(message, outcome);
    }

    /** Creates an exception for a call that was ended by an internal failure. */
    public CallCancelledException(String message, Outcome outcome, Throwable cause) {
        super(message, outcome, cause);
    }

    /** Creates an exception for a write whose outcome the client is still determining. */
    public CallCancelledException(String message, CompletableFuture<Boolean> wasApplied) {
        super(message, wasApplied);
    }
}
