package dev.pinwheel.etcd.embedded.wire.server;

/** Handles the HTTP/2 streams of a server, such as gRPC calls. */
@FunctionalInterface
public interface StreamHandler {

    /**
     * Handles the head of a request, and returns the listener for its body. Called on the server's thread, so it must
     * not block. An exception resets the stream.
     */
    StreamListener open(StreamRequest request, ServerStream stream);
}
