package dev.pinwheel.etcd.internal.v3.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** A snapshot in memory. It fails the test if the reader makes many reads or large ones. */
final class CountedContent implements SnapshotRevision.Content {
    /** Allows four searches through 64 levels, with a binary search of the largest possible page at each level. */
    private static final int MAX_READS = 9000;

    private static final int MAX_READ_BYTES = 64;

    private final byte[] file;
    private final List<Integer> bytesRead = new ArrayList<>();
    private int reads;

    CountedContent(byte[] file) {
        this.file = file;
    }

    OptionalLong revision() throws IOException {
        return SnapshotRevision.of(this);
    }

    /** Returns the positions of all bytes that have been read. */
    List<Integer> bytesRead() {
        return bytesRead;
    }

    @Override
    public int read(ByteBuffer into, long position) {
        reads++;
        assertThat(reads).isLessThan(MAX_READS);
        assertThat(into.capacity()).isLessThanOrEqualTo(MAX_READ_BYTES);
        assertThat(position).isBetween(0L, Long.MAX_VALUE - into.remaining()); // A FileChannel throws otherwise.
        if (position >= file.length) {
            return -1;
        }
        int start = (int) position;
        int length = Math.min(into.remaining(), file.length - start);
        into.put(file, start, length);
        for (int i = 0; i < length; i++) {
            bytesRead.add(start + i);
        }
        return length;
    }
}
