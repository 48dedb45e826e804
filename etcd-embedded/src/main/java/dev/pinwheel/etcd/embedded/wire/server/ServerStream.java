package dev.pinwheel.etcd.embedded.wire.server;

import java.time.Duration;

/**
 * The server's side of one HTTP/2 stream. Sends nothing after its end.
 *
 * <p>Call all methods but {@link #run} on the server's thread.
 */
public interface ServerStream {

    ServerConnection connection();

    /** Returns how the port speaks HTTP/2. */
    Http2Port port();

    /** Runs a task on the server's thread, unless the connection is closed by then. Thread-safe. */
    void run(Runnable task);

    /** Runs a task after a delay, unless the stream has ended by then. */
    void schedule(Duration delay, Runnable task);

    /** Returns whether the client reads so slowly that the streams of its connection should send nothing more. */
    boolean isConnectionCongested();

    /** Runs a task as soon as the connection is not congested. */
    void whenConnectionReady(Runnable task);

    /** Sends headers: a block of HPACK that uses no dynamic table. */
    void sendHeaders(byte[] block);

    /**
     * Sends a part of the body when the client's windows allow it. Takes over the array.
     *
     * @param onSent called when the part no longer waits for a window
     */
    void sendData(byte[] bytes, Runnable onSent);

    /** Ends the response after all data. */
    void end();

    /** Ends the response after all data with trailers: a block of HPACK that uses no dynamic table. */
    void end(byte[] trailers);

    /** Ends the stream at once with RST_STREAM. Data that waits is lost. */
    void reset(int errorCode);
}
