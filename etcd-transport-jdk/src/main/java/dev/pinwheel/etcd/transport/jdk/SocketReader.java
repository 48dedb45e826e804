package dev.pinwheel.etcd.transport.jdk;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.support.ConnectionSilence;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import org.jspecify.annotations.Nullable;

/**
 * Reads a connection's socket through a selector. Only one thread may read at a time, but any thread may wake the
 * reader or close the socket.
 */
final class SocketReader implements SocketWriter.Reader {
    private static final int INPUT = 64 * 1024;

    private final ConnectionSilence silence = new ConnectionSilence();
    private volatile @Nullable Selector selector;
    private volatile @Nullable Wire wire;
    private ByteBuffer input = ByteBuffer.allocate(0); // Only for the thread that reads.

    /** Opens the selector, which the caller closes. {@link #wakeUp} works from now on. */
    Selector openSelector() throws IOException {
        Selector opened = Selector.open();
        selector = opened;
        return opened;
    }

    void begin(Wire connected) throws IOException {
        wire = connected;
        input = ByteBuffer.allocate(INPUT);
        connected.channel().register(requireNonNull(selector), SelectionKey.OP_READ);
    }

    /**
     * Switches to direct buffers, once the connection is known to work. Only garbage collection frees them, so
     * allocating them for every attempt would force full GCs during an outage.
     */
    void useDirectMemory() {
        input = ByteBuffer.allocateDirect(INPUT).put(input.flip());
        requireNonNull(wire).useDirectMemory();
    }

    ConnectionSilence silence() {
        return silence;
    }

    boolean wasConnected() {
        return wire != null;
    }

    /**
     * Waits for input and passes it to {@code frames}. Also resumes a blocked writer if the socket becomes writable.
     *
     * @param millis the timeout, or 0 for no timeout
     */
    void read(long millis, FrameReader frames, SocketWriter writer) throws IOException {
        Wire from = requireNonNull(wire, "cannot read before the connection is established");
        if (!from.hasUnread()) {
            requireNonNull(selector).select(ready -> resume(ready, writer), millis);
        }
        int count = from.read(input);
        if (count > 0) {
            silence.onInput();
        } else if (count < 0) {
            throw new EOFException("the server closed the connection");
        }
        input.flip();
        frames.read(input);
        input.compact();
    }

    private static void resume(SelectionKey ready, SocketWriter writer) {
        if (ready.isWritable()) {
            ready.interestOps(SelectionKey.OP_READ);
            writer.resume();
        }
    }

    @Override
    public void awaitWritable() {
        Selector waiting = selector;
        Wire full = wire;
        SelectionKey key =
                waiting == null || full == null ? null : full.channel().keyFor(waiting);
        try {
            if (key != null) {
                key.interestOps(SelectionKey.OP_READ | SelectionKey.OP_WRITE);
            }
        } catch (CancelledKeyException closed) {
            // The reading thread will notice the closed socket and fail the streams.
        }
        wakeUp();
    }

    /** Wakes the thread that is blocked in {@link #read}. */
    @Override
    public void wakeUp() {
        Selector waiting = selector;
        if (waiting != null) {
            waiting.wakeup();
        }
    }

    void closeSocket() {
        Wire open = wire;
        if (open != null) {
            silence.beforeClose(open.channel().socket());
            open.close();
        }
    }
}
