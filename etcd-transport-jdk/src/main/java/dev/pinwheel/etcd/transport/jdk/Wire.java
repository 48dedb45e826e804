package dev.pinwheel.etcd.transport.jdk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/** The bytes of a connection, with or without TLS. One thread at a time reads, and one writes. Neither blocks. */
interface Wire {
    /** The largest read into a heap buffer. The JDK reads through a direct buffer that lives as long as the thread. */
    int MAX_HEAP_READ = 2 * 1024;

    /** Returns the socket, which does not block. */
    SocketChannel channel();

    /**
     * Reads bytes that have arrived.
     *
     * @param into has room for at least one frame
     * @return how many, or -1 if the server has closed the connection
     */
    int read(ByteBuffer into) throws IOException;

    /** Returns whether bytes have arrived that the socket no longer has, so that no selector reports them. */
    boolean hasUnread();

    /**
     * Writes bytes.
     *
     * @return whether all have left. If not, call this method again with the same buffer when the socket takes more
     */
    boolean write(ByteBuffer from) throws IOException;

    /** Returns whether TLS itself has to send something, with the next call of {@link #write}. */
    boolean needsWrite();

    /** Switches the wire's own read buffer, if it has one, to direct memory. */
    default void useDirectMemory() {}

    /** Closes the socket, whatever is left to write. */
    default void close() {
        try {
            channel().close();
        } catch (IOException alreadyBroken) {
            // It is closed now.
        }
    }
}
