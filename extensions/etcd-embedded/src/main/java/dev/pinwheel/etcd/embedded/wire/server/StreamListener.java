package dev.pinwheel.etcd.embedded.wire.server;

/**
 * Receives the body of a request. Called on the server's thread, so it must not block. An exception resets the stream.
 */
public interface StreamListener {

    /** Handles a part of the body. The listener owns the array. */
    void data(byte[] bytes);

    /** Handles the end of the body. */
    void endInput();

    /** Handles a reset by the client or the end of the connection before the response was complete. */
    void cancelled();
}
