package dev.pinwheel.etcd.transport.jdk;

import dev.pinwheel.etcd.spi.support.VirtualThreads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Writes the frames of an {@link Output}. One thread at a time does that, also for frames that others add meanwhile.
 * Nothing blocks: what the socket does not take at once, the thread that reads the connection sends later. Thread-safe.
 */
final class SocketWriter {

    /** The thread that reads the connection. */
    interface Reader {

        /** Calls {@link #resume} as soon as the socket takes more bytes. */
        void awaitWritable();

        /** Calls {@link #flushAsReader} soon. */
        void wakeUp();
    }

    private final Output output;
    private final Reader reader;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>(); // Of the first failed write.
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
     * Has the frames that wait sent. A virtual thread leaves that to the reader if there are other streams: as the
     * writer, it would stop them all while it waits for a carrier thread.
     */
    void flush() {
        if (output.isShared() && VirtualThreads.isCurrent()) {
            reader.wakeUp();
        } else {
            flushAsReader(false);
        }
    }

    /**
     * Sends the frames that wait, unless another thread does it.
     *
     * @param pingAcksMayWait whether to send nothing if the frames are only answers to pings
     */
    void flushAsReader(boolean pingAcksMayWait) {
        Wire to = wire;
        if (to != null && output.beginWriting(pingAcksMayWait, to)) {
            writePending(to);
        }
    }

    /** Goes on after {@link Reader#awaitWritable}. */
    void resume() {
        Wire to = wire;
        if (to != null && write(to)) {
            writePending(to);
        }
    }

    /**
     * Returns why the connection has ended. If a write has closed the socket, the reader only finds it closed. If a
     * write has found it broken, the reader usually knows more.
     *
     * @param found what the thread that reads has found
     */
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

    /** Returns false if the socket takes no more. */
    private boolean write(Wire to) {
        boolean isWritten = false;
        try {
            isWritten = to.write(content);
        } catch (IOException broken) {
            // The thread that reads finds the end of the connection, after what the server has sent.
            failure.compareAndSet(null, broken);
        } catch (RuntimeException | Error broken) { // Such as a lack of memory. Some bytes may have left.
            failure.compareAndSet(null, broken);
            to.close();
        }
        if (!isWritten) {
            reader.awaitWritable();
        }
        return isWritten;
    }
}
