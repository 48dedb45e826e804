package dev.pinwheel.etcd.transport.jetty;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.eclipse.jetty.client.ByteBufferRequestContent;
import org.eclipse.jetty.io.Content;
import org.jspecify.annotations.Nullable;

/**
 * A request body that knows whether it may have left wholly. Jetty reads a chunk only after it has written the one
 * before, so the last byte of a large body is a chunk of its own. Thread-safe.
 */
final class KnownBody extends ByteBufferRequestContent {
    private static final int LARGE = 16 * 1024; // A smaller body is one frame, which every proxy has room for.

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

    /** Lets Jetty write the headers before it gets the first chunk. */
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
