package dev.pinwheel.etcd;

import java.io.Serial;
import java.util.concurrent.CompletableFuture;

/**
 * The call took longer than its deadline. Attempts that had failed before are attached as a suppressed exception. If
 * the cluster has served nothing for the last 2 s, a v3 call usually throws a {@link ClusterException} instead.
 *
 * <p>The message names the option that changes the time, and says if the call was waiting for a login.
 */
public final class DeadlineExceededException extends ContextException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message names the call, its deadline, and what it was waiting for. */
    public DeadlineExceededException(String message, Outcome outcome) {
        super(message, outcome);
    }

    /** Creates an exception for a write with an unknown outcome, about which the client will learn more. */
    public DeadlineExceededException(String message, CompletableFuture<Boolean> wasApplied) {
        super(message, wasApplied);
    }
}
