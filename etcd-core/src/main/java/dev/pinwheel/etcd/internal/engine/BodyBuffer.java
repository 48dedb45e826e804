package dev.pinwheel.etcd.internal.engine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the body of a response. Checks the size limit before it allocates memory (TC5). Not thread-safe.
 *
 * <p>Transports never reuse a chunk (T3.6), so the buffer keeps large chunks without copying them until
 * {@link #toArray}. It copies small chunks into larger blocks at once, because a server may send a body byte by byte.
 */
final class BodyBuffer {
    private static final int LARGE = 1024;
    private static final int MAX_BLOCK = 64 * 1024;

    private final int limit;
    private List<byte[]> full = List.of();
    private byte[] last = {};
    private int used;
    private int length;

    BodyBuffer(int limit) {
        this.limit = limit;
    }

    /** Adds a chunk to the body. Returns false, and adds nothing, if the body would exceed the limit. */
    boolean append(ByteBuffer chunk) {
        if (chunk.remaining() > limit - length) {
            return false;
        }
        boolean isFirst = length == 0;
        length += chunk.remaining();
        fill(chunk);
        if (chunk.hasRemaining()) {
            setLastAside();
            byte[] own = isFirst || chunk.remaining() >= LARGE ? wholeArrayOf(chunk) : null;
            if (own != null) {
                last = own;
                used = own.length;
            } else {
                // The first block gets no spare room, because most bodies arrive in a single chunk.
                int more = isFirst ? 0 : Math.min(MAX_BLOCK, length);
                last = new byte[Math.max(chunk.remaining(), more)];
                used = 0;
                fill(chunk);
            }
        }
        return true;
    }

    /** Returns the whole body. */
    byte[] toArray() {
        if (used == length && length == last.length) {
            return last;
        }
        ByteBuffer whole = ByteBuffer.allocate(length);
        full.forEach(whole::put);
        return whole.put(last, 0, used).array();
    }

    private void fill(ByteBuffer chunk) {
        int fitting = Math.min(chunk.remaining(), last.length - used);
        chunk.get(last, used, fitting);
        used += fitting;
    }

    private void setLastAside() {
        if (used > 0) {
            if (full.isEmpty()) {
                full = new ArrayList<>();
            }
            full.add(last);
        }
    }

    private static byte @Nullable [] wholeArrayOf(ByteBuffer chunk) {
        boolean isWhole = chunk.hasArray() && chunk.arrayOffset() == 0 && chunk.array().length == chunk.remaining();
        return isWhole ? chunk.array() : null;
    }
}
