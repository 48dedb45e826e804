package dev.pinwheel.etcd.internal.v3.admin;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Reads the revision of a snapshot from its bbolt tree. Searching the bytes would find too high a revision, because the
 * member writes later changes into the snapshot's free pages during the download.
 *
 * <p>A bbolt file starts with a meta page, which points to a B+ tree of named buckets. Each bucket is a B+ tree too. A
 * page consists of a header, one element for each entry, and then the keys and values. These structures use the
 * member's byte order, whereas etcd writes revisions in big-endian order.
 */
final class SnapshotRevision {
    private static final int MAGIC = 0xED0CDAED;
    private static final int FORMAT_VERSION = 2;
    private static final int BRANCH_FLAG = 1;

    // The sizes of bbolt's structures in bytes.
    private static final int PAGE_HEADER = 16;
    private static final int ELEMENT = 16;
    private static final int BUCKET_HEADER = 16;

    /** More than the length of any key that is looked up. */
    private static final int MAX_KEY_BYTES = 64;

    /** Deeper than any real tree. It ends a search in a damaged file whose pages form a cycle. */
    private static final int MAX_DEPTH = 64;

    /** Sorts after every revision, because revisions are positive. */
    private static final byte[] AFTER_REVISIONS = {(byte) 0xff};

    /** Random access to a snapshot. */
    @FunctionalInterface
    interface Content {
        /** Works like {@link java.nio.channels.FileChannel#read(ByteBuffer, long)}. */
        int read(ByteBuffer into, long position) throws IOException;
    }

    /** An entry of a page. The value of a branch's entry is its child page. */
    private record Entry(long keyPosition, int keyLength, long valuePosition) {}

    private static final class DamagedException extends IOException {
        private static final long serialVersionUID = 1L;
    }

    private final Content content;
    private final ByteOrder order;
    private final int pageSize;

    private SnapshotRevision(Content content, ByteOrder order, int pageSize) {
        this.content = content;
        this.order = order;
        this.pageSize = pageSize;
    }

    /** Returns the revision. It is 0 if the tree is damaged, and empty if the snapshot has an unknown format. */
    static OptionalLong of(Content content) throws IOException {
        // The magic number, the format's version, the page size, flags, and the root page.
        ByteBuffer meta = ByteBuffer.allocate(24);
        fill(meta, content, PAGE_HEADER);
        meta.order(meta.getInt(0) == MAGIC ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN);
        if (meta.getInt(0) != MAGIC || meta.getInt(4) != FORMAT_VERSION) {
            return OptionalLong.empty();
        }
        int pageSize = meta.getInt(8);
        try {
            return OptionalLong.of(
                    new SnapshotRevision(content, meta.order(), pageSize).revision(meta.getLong(16) * pageSize));
        } catch (DamagedException _) {
            return OptionalLong.of(0);
        }
    }

    /** Like etcd at its start, considers the last compaction, because that may have removed the last change. */
    private long revision(long buckets) throws IOException {
        long revision = 1; // An empty store has this revision.
        Optional<Entry> change = floor(bucket(buckets, "key"), AFTER_REVISIONS);
        if (change.isPresent()) {
            revision = Math.max(revision, revisionAt(change.get().keyPosition()));
        }
        Optional<Entry> compaction = find(bucket(buckets, "meta"), "scheduledCompactRev");
        if (compaction.isPresent()) {
            revision = Math.max(revision, revisionAt(compaction.get().valuePosition()));
        }
        return revision;
    }

    private long revisionAt(long position) throws IOException {
        return read(position, Long.BYTES).order(ByteOrder.BIG_ENDIAN).getLong(0);
    }

    /** Returns the position of a bucket's root page. A small bucket has that page inline, after its header. */
    private long bucket(long buckets, String name) throws IOException {
        long header = find(buckets, name).orElseThrow(DamagedException::new).valuePosition();
        long root = read(header, Long.BYTES).getLong(0);
        return root == 0 ? header + BUCKET_HEADER : root * pageSize;
    }

    private Optional<Entry> find(long root, String name) throws IOException {
        byte[] key = name.getBytes(US_ASCII);
        Optional<Entry> entry = floor(root, key);
        return entry.isPresent() && Arrays.equals(key(entry.get()), key) ? entry : Optional.empty();
    }

    /** Returns the last entry of a tree whose key is at most {@code limit}. */
    private Optional<Entry> floor(long root, byte[] limit) throws IOException {
        long page = root;
        for (int depth = 0; depth < MAX_DEPTH; depth++) {
            ByteBuffer header = read(page, PAGE_HEADER); // The page's number, its flags, and its entry count.
            boolean isBranch = (header.getShort(8) & BRANCH_FLAG) != 0;
            Optional<Entry> entry = floorInPage(page, isBranch, Short.toUnsignedInt(header.getShort(10)), limit);
            if (entry.isEmpty() || !isBranch) {
                return entry;
            }
            page = entry.get().valuePosition();
        }
        throw new DamagedException();
    }

    private Optional<Entry> floorInPage(long page, boolean isBranch, int count, byte[] limit) throws IOException {
        Optional<Entry> found = Optional.empty();
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) / 2;
            Entry entry = entry(page + PAGE_HEADER + (long) middle * ELEMENT, isBranch);
            if (Arrays.compareUnsigned(key(entry), limit) <= 0) {
                found = Optional.of(entry);
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return found;
    }

    private Entry entry(long position, boolean isBranch) throws IOException {
        ByteBuffer element = read(position, ELEMENT);
        if (isBranch) {
            // The key's offset from the element, its length, and the number of the child page.
            return new Entry(position + element.getInt(0), element.getInt(4), element.getLong(8) * pageSize);
        }
        // Flags, the key's offset from the element, and its length. The value follows the key.
        long keyPosition = position + element.getInt(4);
        int keyLength = element.getInt(8);
        return new Entry(keyPosition, keyLength, keyPosition + keyLength);
    }

    private byte[] key(Entry entry) throws IOException {
        byte[] key = new byte[Math.clamp(entry.keyLength(), 0, MAX_KEY_BYTES)];
        read(entry.keyPosition(), key.length).get(0, key);
        return key;
    }

    private ByteBuffer read(long position, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length).order(order);
        if (position < 0 || position > Long.MAX_VALUE - length || !fill(bytes, content, position)) {
            throw new DamagedException();
        }
        return bytes;
    }

    /** Returns false if the snapshot ends before the buffer is full. */
    private static boolean fill(ByteBuffer bytes, Content content, long position) throws IOException {
        while (bytes.hasRemaining()) {
            if (content.read(bytes, position + bytes.position()) < 0) {
                return false;
            }
        }
        return true;
    }
}
