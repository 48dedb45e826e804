package dev.pinwheel.etcd.embedded.wire.grpc;

/** Thrown when invalid input from the client must fail the call. */
final class CallException extends Exception {
    private static final long serialVersionUID = 1;

    private final transient GrpcStatus status;

    CallException(int code, String message) {
        super(message, null, false, false);
        this.status = new GrpcStatus(code, message);
    }

    GrpcStatus status() {
        return status;
    }
}
