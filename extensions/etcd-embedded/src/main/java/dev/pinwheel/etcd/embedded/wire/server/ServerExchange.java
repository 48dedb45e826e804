package dev.pinwheel.etcd.embedded.wire.server;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends the response to one request: once, and from any thread.
 *
 * <p>Thread-safe. Ignores responses to a client that has closed the connection.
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
     * Runs a task on the server's thread if the connection ends before the response is complete, or at once if it has
     * ended. The task must not block.
     *
     * <p>The connection also counts as ended if the client closes only its own side. This ends a stream, but other
     * responses can still reach the client.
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

    /** Runs the listeners once, unless the response is complete. */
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
