package dev.pinwheel.etcd.transport.jdk;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;

/** A connection with TLS. */
final class TlsWire implements Wire {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    /** The limit on TLS key updates that await our reply. Exceeding it means that the server has stopped reading. */
    private static final int MAX_UNANSWERED = 1_000;

    private final SocketChannel channel;
    private final SSLEngine engine;

    // Encrypted bytes from position to limit. They are on the heap, because the JDK's ciphers are faster with arrays.
    private final ByteBuffer arrived;
    private final ByteBuffer leaving;

    /**
     * The buffer for socket reads. It must be direct before callers start reading, because with a heap buffer the JDK
     * would cache a temporary direct buffer for each caller's thread.
     */
    private ByteBuffer incoming = ByteBuffer.allocate(MAX_HEAP_READ);

    private boolean hasUnread;
    private int unanswered;

    TlsWire(SocketChannel channel, SSLEngine engine) {
        this.channel = channel;
        this.engine = engine;
        int record = engine.getSession().getPacketBufferSize();
        arrived = ByteBuffer.allocate(4 * record).limit(0);
        leaving = ByteBuffer.allocate(record).limit(0);
    }

    @Override
    public void useDirectMemory() {
        incoming = ByteBuffer.allocateDirect(arrived.capacity());
    }

    @Override
    public SocketChannel channel() {
        return channel;
    }

    /** Runs the handshake. */
    void handshake(Connector.Waiting waiting) throws IOException {
        engine.beginHandshake();
        while (true) {
            switch (engine.getHandshakeStatus()) {
                case NEED_TASK -> runTasks();
                case NEED_WRAP -> send(waiting);
                case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> receive(waiting);
                default -> {
                    while (!flush()) {
                        waiting.await(SelectionKey.OP_WRITE);
                    }
                    hasUnread = arrived.hasRemaining(); // HTTP/2 frames may have arrived with the handshake.
                    return;
                }
            }
        }
    }

    private void send(Connector.Waiting waiting) throws IOException {
        while (!write(NOTHING)) {
            waiting.await(SelectionKey.OP_WRITE);
        }
    }

    private void receive(Connector.Waiting waiting) throws IOException {
        SSLEngineResult result =
                engine.unwrap(arrived, ByteBuffer.allocate(engine.getSession().getApplicationBufferSize()));
        if (result.getStatus() == Status.CLOSED) {
            throw new EOFException("the server aborted the handshake");
        }
        if (result.getStatus() == Status.BUFFER_UNDERFLOW) {
            // Call this even if input is available, because it checks the deadline.
            waiting.await(SelectionKey.OP_READ);
            if (fill() < 0) {
                throw new EOFException("the server closed the connection");
            }
        }
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        int start = into.position();
        boolean hasRead = false;
        hasUnread = false;
        if (unanswered > 0 && !needsWrite()) {
            unanswered = 0;
        }
        while (true) {
            SSLEngineResult result = engine.unwrap(arrived, into);
            int count = into.position() - start;
            switch (result.getStatus()) {
                case BUFFER_OVERFLOW -> {
                    hasUnread = true;
                    return count;
                }
                case CLOSED -> {
                    hasUnread = true; // Make sure that the next read reports EOF without waiting for the selector.
                    return count > 0 ? count : -1;
                }
                case BUFFER_UNDERFLOW -> {
                    if (count > 0 || hasRead) {
                        // Return to the selector, or an endless series of empty records would keep us in this loop.
                        return count;
                    }
                    int more = fill();
                    if (more <= 0) {
                        return more;
                    }
                    hasRead = true;
                }
                case OK -> {
                    runTasks();
                    if (result.bytesProduced() == 0 && needsWrite() && ++unanswered > MAX_UNANSWERED) {
                        throw new Http2Exception(
                                "the server keeps requesting TLS key updates without reading the responses");
                    }
                }
            }
        }
    }

    private int fill() throws IOException {
        arrived.compact();
        try {
            int count = channel.read(incoming.clear().limit(Math.min(incoming.capacity(), arrived.remaining())));
            arrived.put(incoming.flip());
            return count;
        } finally {
            arrived.flip();
        }
    }

    private void runTasks() {
        if (engine.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
            for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
                task.run();
            }
        }
    }

    @Override
    public boolean hasUnread() {
        return hasUnread;
    }

    @Override
    public boolean write(ByteBuffer from) throws IOException {
        while (flush()) {
            if (!from.hasRemaining() && !needsWrite()) {
                return true;
            }
            leaving.clear();
            SSLEngineResult result = engine.wrap(from, leaving);
            leaving.flip();
            runTasks();
            if (result.getStatus() == Status.CLOSED) {
                flush();
                throw new EOFException("the TLS session is closed");
            }
        }
        return false;
    }

    private boolean flush() throws IOException {
        while (leaving.hasRemaining()) {
            if (channel.write(leaving) == 0) {
                return false;
            }
        }
        return true;
    }

    @Override
    public boolean needsWrite() {
        return engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP;
    }
}
