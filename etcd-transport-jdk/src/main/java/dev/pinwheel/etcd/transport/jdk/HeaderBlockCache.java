package dev.pinwheel.etcd.transport.jdk;

import dev.pinwheel.etcd.transport.jdk.HeaderDecoder.Block;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the last header blocks that consist of indexes alone. Most responses of a server have the same two, so they
 * need not be decoded again. Not thread-safe.
 */
final class HeaderBlockCache {
    private static final int MAX_BLOCKS = 8;

    private final long[] keys = new long[MAX_BLOCKS];
    private final @Nullable Block[] blocks = new @Nullable Block[MAX_BLOCKS];
    private int count;

    /** Returns the bytes of a block as a number, or 0 if it is too long or has more than indexes. */
    static long key(ByteBuffer in) {
        if (in.remaining() > Long.BYTES) {
            return 0;
        }
        long key = 0;
        for (int i = in.position(); i < in.limit(); i++) {
            byte next = in.get(i);
            if (next >= 0 || next == -1) { // A literal, or an index of several bytes.
                return 0;
            }
            key = (key << Byte.SIZE) | (next & 0xff);
        }
        return key;
    }

    @Nullable
    Block get(long key) {
        for (int i = 0; i < count; i++) {
            if (keys[i] == key) {
                return blocks[i];
            }
        }
        return null;
    }

    void put(long key, Block block) {
        if (key != 0 && count < MAX_BLOCKS) {
            keys[count] = key;
            blocks[count++] = block;
        }
    }

    /** Forgets all, because the indexes stand for other fields now. */
    void clear() {
        count = 0;
    }
}
