package dev.pinwheel.etcd.embedded.api.v3.status;

import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import java.io.Serial;

/** Ends a call with an error. */
public final class StatusException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final int code;

    StatusException(GrpcStatus status) {
        super(status.message(), null, false, false);
        this.code = status.code();
    }

    public GrpcStatus status() {
        return new GrpcStatus(code, String.valueOf(getMessage()));
    }
}
