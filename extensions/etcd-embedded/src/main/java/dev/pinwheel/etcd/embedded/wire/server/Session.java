package dev.pinwheel.etcd.embedded.wire.server;

import java.nio.ByteBuffer;

/** Handles what a client sends, in one version of HTTP. Used on the server's thread only. */
interface Session {

    /** Handles these bytes, and copies those that have to wait. */
    void receive(ByteBuffer in);

    /** Handles the end of the input. */
    void endInput();

    /** Returns whether the connection should stop reading for now. */
    boolean isFull();

    /** Continues after the connection has sent bytes. */
    void proceed();

    /** Passes all bytes to the connection, which is about to close. */
    default void flush() {}

    /** Asks the client to open no more requests here, and closes the connection when the current ones are complete. */
    void goAway();

    /** Handles the end of the connection. */
    void end();
}
