package dev.pinwheel.etcd.embedded.wire.grpc;

/** Receives what the client sends within a call. The server calls it on its thread, in order; it must not block. */
public interface GrpcListener {

    /** Handles a message. The listener owns the array. */
    void message(byte[] message);

    /** Called when the client has finished sending messages. */
    void halfClosed();

    /**
     * Called if the call ends before the handler ends it, for example because the client cancelled it, it timed out, or
     * the connection closed.
     */
    void cancelled();
}
