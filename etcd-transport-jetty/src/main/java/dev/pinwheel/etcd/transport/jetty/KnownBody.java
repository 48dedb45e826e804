package dev.pinwheel.etcd.transport.jetty;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.eclipse.jetty.client.ByteBufferRequestContent;
import org.eclipse.jetty.io.Content;
import org.jspecify.annotations.Nullable;

/**
 * A fixed-length request body that tracks whether it may have been fully sent, which Jetty does not report. A large
 * body's last byte is a separate chunk. Jetty reads a chunk only after writing the previous one, so the body is known
 * to be incomplete until that byte is read. Thread-safe.
 */
final class KnownBody extends ByteBufferRequestContent {
    private static final int LARGE = 16 * 1024; // A smaller body fits in one frame, which any proxy can buffer.

    private enum End {
        UNREAD,
        READ,
        WITHHELD
    }

    private final AtomicReference<End> end = new AtomicReference<>(End.UNREAD);
    private final AtomicBoolean isLate = new AtomicBoolean();

    KnownBody(byte[] body) {
        super((String) null, chunks(body));
    }

    private static ByteBuffer[] chunks(byte[] body) {
        int last = body.length - 1;
        return body.length < LARGE
                ? new ByteBuffer[] {ByteBuffer.wrap(body)}
                : new ByteBuffer[] {ByteBuffer.wrap(body, 0, last), ByteBuffer.wrap(body, last, 1)};
    }

    boolean isLarge() {
        return getLength() >= LARGE;
    }

    /** Makes the next {@link #read} return null, so that Jetty writes the headers before it gets any of the body. */
    void followHeadersLater() {
        isLate.set(true);
    }

    /** Keeps the last byte from being sent. Returns false if it is too late for that. */
    boolean withholdEnd() {
        return getLength() > 0 && end.compareAndExchange(End.UNREAD, End.WITHHELD) != End.READ;
    }

    @Override
    public Content.@Nullable Chunk read() {
        if (isLate.getAndSet(false)) {
            return null;
        }
        Content.Chunk chunk = super.read();
        if (chunk != null
                && chunk.isLast()
                && chunk.hasRemaining()
                && end.compareAndExchange(End.UNREAD, End.READ) == End.WITHHELD) {
            chunk.release();
            return Content.Chunk.from(new IOException("the request was refused"), true);
        }
        return chunk;
    }
}
