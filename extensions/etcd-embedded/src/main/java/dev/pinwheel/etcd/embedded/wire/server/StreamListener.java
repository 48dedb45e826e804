package dev.pinwheel.etcd.embedded.wire.server;

/**
 * Receives the body of a request. Called on the server's thread, so it must not block. An exception resets the stream.
 */
public interface StreamListener {

    /** Handles a part of the body. The listener owns the array. */
    void data(byte[] bytes);

    /** Handles the end of the body. */
    void endInput();

    /** Called if the client resets the stream, or the connection closes, before the response is complete. */
    void cancelled();
}
