package dev.pinwheel.etcd.internal.protocol;

import dev.pinwheel.etcd.EndpointFailure;
import java.io.IOException;
import java.io.Serial;
import org.jspecify.annotations.Nullable;

/**
 * The cause of a transport error if the client stopped waiting for a silent endpoint. The error's kind cannot show
 * this: an oversized response is also {@code CANCELLED}, and a TLS misconfiguration can also be {@code OTHER}.
 */
public final class NoResponseException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    public NoResponseException(@Nullable Throwable cause) {
        super("the client stopped waiting for a response", cause);
    }

    /** Returns whether the request may have been sent, and the client then stopped waiting for its response. */
    public static boolean isCauseOf(EndpointFailure failure) {
        return failure instanceof EndpointFailure.Interrupted sent
                && sent.error().getCause() instanceof NoResponseException;
    }
}
