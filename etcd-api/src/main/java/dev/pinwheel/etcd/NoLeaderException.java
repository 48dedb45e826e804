package dev.pinwheel.etcd;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/**
 * No endpoint knows of a leader, for example because an election is in progress. If a sync with
 * {@link EndpointSelection#LEADER} throws this, the endpoints are unchanged.
 */
public final class NoLeaderException extends EtcdException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Creates an exception. */
    public NoLeaderException(String message, @Nullable Throwable cause) {
        super(message, Outcome.NOT_APPLIED, cause);
    }
}
