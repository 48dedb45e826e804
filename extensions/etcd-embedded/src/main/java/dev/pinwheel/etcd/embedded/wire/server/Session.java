package dev.pinwheel.etcd.embedded.wire.server;

import java.nio.ByteBuffer;

/** The protocol handler for one connection: HTTP/1 or HTTP/2. Used on the server's thread only. */
interface Session {

    /** Processes received bytes. Any that cannot be processed yet must be copied, because the buffer is reused. */
    void receive(ByteBuffer in);

    /** Handles the end of the input. */
    void endInput();

    /** Returns whether the connection should stop reading for now. */
    boolean isFull();

    /** Called after the connection has written output, to resume work that was blocked by backpressure. */
    void proceed();

    /** Hands any buffered output to the connection, which is about to close. */
    default void flush() {}

    /** Asks the client to stop sending new requests, and closes the connection once the current ones are complete. */
    void goAway();

    /** Handles the end of the connection. */
    void end();
}
