package dev.pinwheel.etcd.embedded.wire.grpc;

/** Handles the gRPC calls of a server: {@code config.withHttp2(release, new GrpcServer(handler))}. */
@FunctionalInterface
public interface GrpcHandler {

    /**
     * Opens a call and returns the listener for its messages. The server calls this on its thread, so it must not
     * block.
     *
     * <p>Ends the call with code 12 if the method is unknown.
     */
    GrpcListener open(GrpcCall call);
}
