package dev.pinwheel.etcd.embedded.wire.grpc;

/**
 * How a gRPC call ended.
 *
 * @param code such as 5 for "not found"; 0 for success
 * @param message the text as the client sees it; may be empty
 */
public record GrpcStatus(int code, String message) {
    /** Success. */
    public static final GrpcStatus OK = new GrpcStatus(0, "");
}
