package dev.pinwheel.etcd.embedded.wire.grpc;

import dev.pinwheel.etcd.embedded.request.Headers;
import dev.pinwheel.etcd.embedded.wire.server.ServerConnection;
import dev.pinwheel.etcd.embedded.wire.server.ServerStream;
import java.time.Duration;
import java.util.Optional;

/**
 * One gRPC call that a client has opened.
 *
 * <p>Thread-safe. Methods that send do nothing after the call has ended.
 */
public interface GrpcCall {

    /** Returns the connection, which knows the client's certificate and runs tasks on the server's thread. */
    ServerConnection connection();

    /** Returns the service and method, such as {@code etcdserverpb.KV/Put}. */
    String method();

    /** Returns the headers of the request, without the pseudo-headers of HTTP/2. */
    Headers metadata();

    /** Returns how much time the client gave the call when it opened it. The server ends the call by itself then. */
    Optional<Duration> timeout();

    /** Runs a task on the server's thread after a delay, unless the call has ended by then. */
    void schedule(Duration delay, Runnable task);

    /** Queues a message. Takes over the array. */
    void send(byte[] message);

    /**
     * Returns whether more than 1 MiB of messages waits for the client to read, or much more on the whole connection.
     * Call this on the server's thread.
     */
    boolean isCongested();

    /** Runs a task on the server's thread as soon as the call is not congested. Drops it if the call ends first. */
    void whenReady(Runnable task);

    /** Ends the call after all queued messages. Does nothing if the call has ended. */
    void end(GrpcStatus status);

    /** Ends the call at once with RST_STREAM and an error code of HTTP/2. */
    void reset(int errorCode);

    /**
     * Sends nothing more, but leaves the call open, as if the server hung. Only {@link #reset} and the client can end
     * it then.
     */
    void stall();

    /** Returns the HTTP/2 stream, for faults that need no gRPC. Call {@link #stall} first. */
    ServerStream stream();
}
