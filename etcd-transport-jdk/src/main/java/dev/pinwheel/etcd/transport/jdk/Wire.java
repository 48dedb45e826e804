package dev.pinwheel.etcd.transport.jdk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/** Non-blocking I/O on a connection, with or without TLS. Supports one reader and one writer at a time. */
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

    /** Returns whether this wire has buffered input, which a selector would not report. */
    boolean hasUnread();

    /**
     * Writes as many bytes as the socket accepts.
     *
     * @return whether everything was written. If not, call this again with the same buffer when the socket is writable
     */
    boolean write(ByteBuffer from) throws IOException;

    /** Returns whether the TLS engine has its own data to send, which requires a call to {@link #write}. */
    boolean needsWrite();

    /** Switches the wire's own read buffer, if it has one, to direct memory. */
    default void useDirectMemory() {}

    /** Closes the socket, discarding any unwritten data. */
    default void close() {
        try {
            channel().close();
        } catch (IOException alreadyBroken) {
            // The socket is closed even if close() throws.
        }
    }
}
