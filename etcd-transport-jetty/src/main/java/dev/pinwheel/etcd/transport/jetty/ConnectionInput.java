package dev.pinwheel.etcd.transport.jetty;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.atomic.AtomicReference;
import org.eclipse.jetty.client.Connection;
import org.eclipse.jetty.client.Response;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.util.BufferUtil;
import org.jspecify.annotations.Nullable;

/**
 * Reads an HTTP/1.1 connection, and detects unsolicited bytes (T4.5).
 *
 * <p>Jetty silently drops bytes that follow a response in the same buffer, and mistakes bytes that arrive later for the
 * next response.
 */
final class ConnectionInput {

    /** An endpoint that reads through a {@link ConnectionInput}. */
    interface Reader {
        ConnectionInput input();
    }

    /** Reads without waiting, as {@link org.eclipse.jetty.io.EndPoint#fill} does. */
    @FunctionalInterface
    interface Source {
        int fill(ByteBuffer buffer) throws IOException;
    }

    private enum State {
        /** A response is expected, or the connection is new. */
        IN_USE,
        /** No response is expected. */
        IDLE,
        /** The server sent data while no response was expected. */
        UNUSABLE
    }

    private final Source source;
    private final SocketChannel socket;
    private final boolean isEncrypted;
    private final AtomicReference<State> state = new AtomicReference<>(State.IN_USE);

    // Used only by the reading thread. Jetty never reads a connection from two threads concurrently.
    private @Nullable ByteBuffer lastRead;
    private int lastReadEnd;
    private boolean skipsNextRead; // Skips the unnecessary read that Jetty makes after each response.
    private boolean hasEnded;
    private boolean isReset;

    ConnectionInput(Source source, SocketChannel socket, boolean isEncrypted) {
        this.source = source;
        this.socket = socket;
        this.isEncrypted = isEncrypted;
    }

    /** Returns the input of an HTTP/1.1 connection, or null for HTTP/2. */
    static @Nullable ConnectionInput of(@Nullable Connection connection) {
        return connection instanceof org.eclipse.jetty.io.Connection http1
                        && http1.getEndPoint() instanceof Reader reader
                ? reader.input()
                : null;
    }

    /** Fills the buffer for Jetty's parser. Returns -1 at EOF, or if bytes arrive while no response is expected. */
    int fill(ByteBuffer buffer) throws IOException {
        if (skipsNextRead) {
            skipsNextRead = false;
            return 0;
        }
        // Mark an idle connection as unusable before reading, so that a concurrent resume() cannot miss the bytes that
        // we consume.
        boolean isIdle = state.compareAndSet(State.IDLE, State.UNUSABLE);
        int count = source.fill(buffer);
        if (isIdle && count == 0) {
            state.set(State.IDLE); // No application data, just a TLS message such as a session ticket.
        } else if (isIdle) {
            BufferUtil.clear(buffer);
            count = -1;
        }
        // Don't keep the buffer after an empty read, because Jetty returns it to the pool.
        lastRead = count > 0 ? buffer : null;
        lastReadEnd = buffer.limit();
        hasEnded |= count < 0;
        return count;
    }

    /** Whether the parser has been told that the stream has ended. */
    boolean hasEnded() {
        return hasEnded;
    }

    void setReset() {
        isReset = true;
    }

    /**
     * Whether a response that Jetty considers complete was actually truncated. Jetty does not require the empty line
     * after the last chunk, and treats a TCP reset as the end of a body that has neither a Content-Length nor chunked
     * encoding (T3.11).
     */
    boolean isCut(Response response) {
        return isReset || (hasEnded && response.getHeaders().contains(HttpHeader.TRANSFER_ENCODING));
    }

    /**
     * Called when a response is complete. Returns whether the connection is reusable. Also checks for bytes buffered in
     * the TLS layer, because {@link #resume} only sees the socket.
     */
    boolean complete() {
        boolean isClean =
                !hasEnded && (lastRead == null || lastRead.position() == lastReadEnd) && (!isEncrypted || isEmpty());
        if (isClean) {
            skipsNextRead = true;
            state.set(State.IDLE);
        }
        return isClean;
    }

    private boolean isEmpty() {
        try {
            return source.fill(BufferUtil.allocate(1)) == 0;
        } catch (IOException broken) {
            return false;
        }
    }

    /**
     * Called before sending a request. Returns false if the server has sent data or closed the connection since the
     * last response. The caller must then close the connection, because this check may have consumed a byte.
     */
    boolean resume() {
        State before = state.get();
        while (before != State.IN_USE) {
            if (before == State.UNUSABLE || !isSilent()) {
                return false;
            }
            before = state.compareAndSet(before, State.IN_USE) ? State.IN_USE : state.get();
        }
        return true;
    }

    private boolean isSilent() {
        try {
            return socket.read(ByteBuffer.allocate(1)) == 0;
        } catch (IOException closed) {
            return false;
        }
    }
}
