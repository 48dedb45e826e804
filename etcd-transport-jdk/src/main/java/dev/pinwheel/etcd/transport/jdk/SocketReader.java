package dev.pinwheel.etcd.transport.jdk;

import static java.util.Objects.requireNonNull;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import org.jspecify.annotations.Nullable;

/** Waits for the socket of a connection, and reads it. One thread at a time reads; any may call the other methods. */
final class SocketReader implements SocketWriter.Reader {
    private static final int INPUT = 64 * 1024;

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

    boolean wasConnected() {
        return wire != null;
    }

    /**
     * Waits for bytes, and hands them on. Resumes the writer meanwhile if it waits for the socket.
     *
     * @param millis the longest wait, or 0 for no limit
     */
    void read(long millis, FrameReader frames, SocketWriter writer) throws IOException {
        Wire from = requireNonNull(wire, "read before the connection is made");
        if (!from.hasUnread()) {
            requireNonNull(selector).select(ready -> resume(ready, writer), millis);
        }
        if (from.read(input) < 0) {
            throw new EOFException("the server has closed the connection");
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
            // The thread that reads finds out, and ends the streams.
        }
        wakeUp();
    }

    /** Lets the thread that reads return at once. */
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
            open.close();
        }
    }
}
