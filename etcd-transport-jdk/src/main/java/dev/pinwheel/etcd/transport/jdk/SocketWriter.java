package dev.pinwheel.etcd.transport.jdk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Writes an {@link Output}'s frames to the socket. One thread writes at a time, and also sends any frames that other
 * threads queue in the meantime. Writes never block: if the socket's buffer is full, the reading thread sends the rest
 * later. Thread-safe.
 */
final class SocketWriter {

    /** The thread that reads the connection. */
    interface Reader {

        /** Arranges for {@link #resume} to be called when the socket becomes writable. */
        void awaitWritable();

        /** Wakes the reading thread, which then calls {@link #flushAsReader}. */
        void wakeUp();
    }

    private final Output output;
    private final Reader reader;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>(); // The first write failure.
    private volatile @Nullable Wire wire;
    private ByteBuffer content = ByteBuffer.allocate(0); // Only for the thread that writes.

    SocketWriter(Output output, Reader reader) {
        this.output = output;
        this.reader = reader;
    }

    /** Sends the client's preface. */
    void begin(Wire connected) {
        output.begin();
        wire = connected;
        flushAsReader(false);
    }

    /**
     * Sends the queued frames. If other streams are open, a virtual thread delegates this to the reading thread,
     * because it would stall them all if it had to wait for a carrier thread in the middle of writing.
     */
    void flush() {
        if (output.isShared() && Thread.currentThread().isVirtual()) {
            reader.wakeUp();
        } else {
            flushAsReader(false);
        }
    }

    /**
     * Sends the queued frames, unless another thread is already writing.
     *
     * @param pingAcksMayWait whether to skip the write if only PING ACKs are queued
     */
    void flushAsReader(boolean pingAcksMayWait) {
        Wire to = wire;
        if (to != null && output.beginWriting(pingAcksMayWait, to)) {
            writePending(to);
        }
    }

    /** Resumes writing after {@link Reader#awaitWritable}. */
    void resume() {
        Wire to = wire;
        if (to != null && write(to)) {
            writePending(to);
        }
    }

    /**
     * Picks the most useful cause for a connection failure. An unchecked write failure wins, because the writer then
     * closed the socket and the reader saw only that. Otherwise the reader's exception wins, because it usually has
     * more detail.
     *
     * @param found the reading thread's exception
     */
    @SuppressWarnings("ReferenceEquality") // An exception can't suppress itself.
    Throwable causeOfEnd(Throwable found) {
        Throwable thrown = failure.get();
        if (thrown instanceof IOException && thrown != found) {
            found.addSuppressed(thrown);
            return found;
        }
        return thrown == null ? found : thrown;
    }

    private void writePending(Wire to) {
        for (ByteBuffer next = output.take(to); next != null; next = output.take(to)) {
            content = next;
            if (!write(to)) {
                return;
            }
        }
    }

    /** Writes {@code content}. Returns false if the socket's buffer is full or the write fails. */
    private boolean write(Wire to) {
        boolean isWritten = false;
        try {
            isWritten = to.write(content);
        } catch (IOException broken) {
            // Leave the socket open, so that the reading thread can drain the server's data before it sees the failure.
            failure.compareAndSet(null, broken);
        } catch (RuntimeException | Error broken) {
            // For example, OutOfMemoryError. Close the socket, because a partial frame may have been sent.
            failure.compareAndSet(null, broken);
            to.close();
        }
        if (!isWritten) {
            reader.awaitWritable();
        }
        return isWritten;
    }
}
