package dev.pinwheel.etcd.embedded.wire.grpc;

/**
 * How a gRPC call ended.
 *
 * @param code such as 5 for "not found"; 0 for success
 * @param message the text as the client sees it; may be empty
 */
public record GrpcStatus(int code, String message) {
    public static final int UNKNOWN = 2;
    public static final int INVALID_ARGUMENT = 3;
    public static final int DEADLINE_EXCEEDED = 4;
    public static final int NOT_FOUND = 5;
    public static final int RESOURCE_EXHAUSTED = 8;
    public static final int FAILED_PRECONDITION = 9;
    public static final int UNIMPLEMENTED = 12;
    public static final int INTERNAL = 13;
    public static final int UNAVAILABLE = 14;

    /** Success. */
    public static final GrpcStatus OK = new GrpcStatus(0, "");
}
