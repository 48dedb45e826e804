package dev.pinwheel.etcd;

import java.io.Serial;
import java.util.concurrent.CompletableFuture;

/**
 * The call exceeded its deadline. Earlier failed attempts are attached as a suppressed exception. If the cluster has
 * not served any request in the last 2 s, a v3 call usually throws a {@link ClusterException} instead.
 *
 * <p>The message names the option that sets the deadline, and mentions if the call was waiting for a login.
 */
public final class DeadlineExceededException extends ContextException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message names the call, its deadline, and what it was waiting for. */
    public DeadlineExceededException(String message, Outcome outcome) {
        super(message, outcome);
    }

    /** Creates an exception for a write whose outcome the client is still determining. */
    public DeadlineExceededException(String message, CompletableFuture<Boolean> wasApplied) {
        super(message, wasApplied);
    }
}
