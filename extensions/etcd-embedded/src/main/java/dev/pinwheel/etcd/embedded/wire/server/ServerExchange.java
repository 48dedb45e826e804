package dev.pinwheel.etcd.embedded.wire.server;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends the response to one request. Any thread may respond, but only once.
 *
 * <p>Thread-safe. The response is discarded if the client has closed the connection.
 */
public final class ServerExchange {
    private final Connection connection;
    private final ServerRequest request;
    private final ResponseOutput output;
    private final AtomicBoolean responded = new AtomicBoolean();

    // Used on the server's thread only.
    private boolean finished;
    private boolean clientGone;
    private boolean streaming;
    private Runnable onGone = () -> {};

    ServerExchange(Connection connection, ServerRequest request, ResponseOutput output) {
        this.connection = connection;
        this.request = request;
        this.output = output;
    }

    /** Returns the connection of the request. */
    public ServerConnection connection() {
        return connection;
    }

    /** Returns whether other requests share the connection at the same time, as in HTTP/2. */
    public boolean sharesConnection() {
        return request.version() == HttpVersion.HTTP_2;
    }

    /**
     * Sends a complete response. Omits the body if the request or the status forbids one.
     *
     * @throws IllegalStateException if there is a response already
     */
    public void respond(ResponseHead head, byte[] body) {
        requireFirst();
        output.send(this, head, body);
    }

    /**
     * Sends the head of a response, and returns a stream for its body.
     *
     * @throws IllegalStateException if there is a response already
     */
    public ResponseStream stream(ResponseHead head) {
        requireFirst();
        return new ResponseStream(this, output.open(this, head));
    }

    /**
     * Runs a task on the server's thread if the client disconnects before the response is complete, immediately if it
     * already has. The task must not block.
     *
     * <p>In HTTP/1, a half-close by the client is also treated as a disconnect. It ends a streaming response, but a
     * non-streaming response can still reach the client.
     */
    public void onClientGone(Runnable task) {
        connection.loop().run(() -> {
            if (clientGone) {
                task.run();
            } else {
                Runnable before = onGone;
                onGone = () -> {
                    before.run();
                    task.run();
                };
            }
        });
    }

    @Override
    public String toString() {
        return request.toString();
    }

    /** Notes that the response is complete. */
    void finish() {
        finished = true;
    }

    /** Runs the {@link #onClientGone} tasks once, unless the response is complete. */
    void notifyClientGone() {
        if (!finished && !clientGone) {
            clientGone = true;
            connection.loop().protect(onGone);
        }
    }

    /** Handles a client that has closed its side, but may still read. */
    void endInput() {
        notifyClientGone();
        if (streaming) {
            connection.close();
        }
    }

    /** Notes that the head of a streamed response has been sent. */
    void beginStream() {
        streaming = true;
        if (clientGone) {
            connection.close();
        }
    }

    private void requireFirst() {
        if (!responded.compareAndSet(false, true)) {
            throw new IllegalStateException("already responded to " + request);
        }
    }
}
