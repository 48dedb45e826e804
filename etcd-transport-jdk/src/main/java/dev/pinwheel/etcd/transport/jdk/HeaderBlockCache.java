package dev.pinwheel.etcd.transport.jdk;

import dev.pinwheel.etcd.transport.jdk.HeaderDecoder.Block;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Caches decoded header blocks that contain only indexed fields. Most responses repeat the same headers and trailers,
 * so this avoids decoding them again. Not thread-safe.
 */
final class HeaderBlockCache {
    private static final int MAX_BLOCKS = 8;

    private final long[] keys = new long[MAX_BLOCKS];
    private final @Nullable Block[] blocks = new @Nullable Block[MAX_BLOCKS];
    private int count;

    /** Packs a block into a cache key. Returns 0 if it is too long, or contains anything but one-byte indexes. */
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

    /** Empties the cache. Must be called whenever the dynamic table changes. */
    void clear() {
        count = 0;
    }
}
