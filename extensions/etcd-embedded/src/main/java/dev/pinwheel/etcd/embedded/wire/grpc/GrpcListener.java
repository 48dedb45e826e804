package dev.pinwheel.etcd.embedded.wire.grpc;

/** Receives what the client sends within a call. The server calls it on its thread, in order; it must not block. */
public interface GrpcListener {

    /** Handles a message. The listener owns the array. */
    void message(byte[] message);

    /** Handles the end of the client's messages. */
    void halfClosed();

    /** Handles the end of a call that the handler has not ended: by the client, its timeout or its connection. */
    void cancelled();
}
