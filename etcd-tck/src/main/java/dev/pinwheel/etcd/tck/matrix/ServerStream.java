package dev.pinwheel.etcd.tck.matrix;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import java.util.List;

/** Carries one response. Writes do nothing once the stream has ended. Thread-safe. */
sealed interface ServerStream permits Http1Responder.Response, Http2Responder.Response {

    /** Returns the underlying TCP connection. */
    ServerConnection connection();

    /** Whether the response is unfinished, and neither side has reset the stream or closed the connection. */
    boolean isOpen();

    /** Lets the client send the whole request. */
    void openWindow();

    /** Tells the client, after a complete response, that the rest of the request is not needed. */
    void stopUpload();

    /** Sends status 200 with these headers. */
    void headers(List<Header> fields);

    void data(byte[] bytes, boolean isLast) throws InterruptedException;
}
