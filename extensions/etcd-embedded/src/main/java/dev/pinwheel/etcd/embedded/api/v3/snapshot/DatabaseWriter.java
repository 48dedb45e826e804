package dev.pinwheel.etcd.embedded.api.v3.snapshot;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * Writes a database file in the format of bbolt, etcd's storage engine. The file's pages hold one B+ tree per bucket,
 * plus a root tree of bucket names.
 */
final class DatabaseWriter {
    private static final int PAGE_SIZE = 4_096;
    private static final int PAGE_HEADER = 16;
    private static final int ELEMENT = 16;

    // Kinds of pages.
    private static final int BRANCH = 1;
    private static final int LEAF = 2;
    private static final int META = 4;
    private static final int FREE_LIST = 0x10;

    private static final int MAGIC = 0xED0CDAED;
    private static final int VERSION = 2;
    private static final int IS_BUCKET = 1;
    private static final int FREE_LIST_PAGE = 2;
    private static final int FIRST_TREE_PAGE = 3;

    private final ByteArrayOutputStream trees = new ByteArrayOutputStream();
    private int nextPage = FIRST_TREE_PAGE;

    private DatabaseWriter() {}

    /** An entry in a page: a key-value pair in a leaf page, or a child page and its first key in a branch page. */
    private record Element(int flags, Bytes key, Bytes value, long page) {

        int size() {
            return ELEMENT + key.length() + value.length();
        }
    }

    /** Returns the file's contents. Each bucket's entries must be sorted by key, in byte order. */
    static byte[] write(SortedMap<String, List<BucketEntry>> buckets) {
        DatabaseWriter writer = new DatabaseWriter();
        List<Element> names = new ArrayList<>();
        for (Map.Entry<String, List<BucketEntry>> bucket : buckets.entrySet()) {
            long root = writer.writeTree(bucket.getValue().stream()
                    .map(entry -> new Element(0, entry.key(), entry.value(), 0))
                    .toList());
            // A bucket header is the root page ID followed by a sequence number, which etcd never uses.
            byte[] value = new byte[2 * Long.BYTES];
            little(value).putLong(root);
            names.add(new Element(IS_BUCKET, Bytes.utf8(bucket.getKey()), Bytes.of(value), 0));
        }
        long root = writer.writeTree(names);
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        file.writeBytes(writer.meta(0, root));
        file.writeBytes(writer.meta(1, root));
        byte[] freeList = new byte[PAGE_SIZE];
        startPage(freeList, FREE_LIST_PAGE, FREE_LIST, 0);
        file.writeBytes(freeList);
        file.writeBytes(writer.trees.toByteArray());
        return file.toByteArray();
    }

    /** Writes a tree from the leaves up, and returns the ID of its root page. */
    private long writeTree(List<Element> entries) {
        List<Element> level = writeLevel(LEAF, entries);
        while (level.size() > 1) {
            level = writeLevel(BRANCH, level);
        }
        return level.get(0).page();
    }

    /** Writes one level of a tree, and returns the parent level's elements: one per page written. */
    private List<Element> writeLevel(int kind, List<Element> elements) {
        List<Element> pages = new ArrayList<>();
        int start = 0;
        do {
            int end = start;
            int size = PAGE_HEADER;
            while (end < elements.size()
                    && (end == start || size + elements.get(end).size() <= PAGE_SIZE)) {
                size += elements.get(end).size();
                end++;
            }
            pages.add(writePage(kind, elements.subList(start, end), size));
            start = end;
        } while (start < elements.size());
        return pages;
    }

    private Element writePage(int kind, List<Element> elements, int size) {
        int pages = Math.ceilDiv(size, PAGE_SIZE);
        byte[] bytes = new byte[pages * PAGE_SIZE];
        ByteBuffer page = startPage(bytes, nextPage, kind, elements.size());
        int dataPosition = PAGE_HEADER + ELEMENT * elements.size();
        for (Element element : elements) {
            int position = dataPosition - page.position(); // Relative to this element.
            if (kind == LEAF) {
                page.putInt(element.flags())
                        .putInt(position)
                        .putInt(element.key().length())
                        .putInt(element.value().length());
            } else {
                page.putInt(position).putInt(element.key().length()).putLong(element.page());
            }
            page.put(dataPosition, element.key().toByteArray());
            dataPosition += element.key().length();
            page.put(dataPosition, element.value().toByteArray());
            dataPosition += element.value().length();
        }
        trees.writeBytes(bytes);
        Bytes firstKey = elements.isEmpty() ? Bytes.EMPTY : elements.get(0).key();
        Element written = new Element(0, firstKey, Bytes.EMPTY, nextPage);
        nextPage += pages;
        return written;
    }

    /**
     * Returns one of the two meta pages. {@code number} is both its page ID and its transaction ID, which bbolt uses to
     * pick the newer page.
     */
    private byte[] meta(int number, long root) {
        byte[] bytes = new byte[PAGE_SIZE];
        ByteBuffer page = startPage(bytes, number, META, 0);
        int start = page.position();
        page.putInt(MAGIC).putInt(VERSION).putInt(PAGE_SIZE).putInt(0);
        page.putLong(root).putLong(0).putLong(FREE_LIST_PAGE).putLong(nextPage).putLong(number);
        page.putLong(checksum(bytes, start, page.position()));
        return bytes;
    }

    /** Writes the header of a page, and returns a buffer for the rest. */
    private static ByteBuffer startPage(byte[] page, long id, int kind, int count) {
        return little(page)
                .putLong(id)
                .putShort((short) kind)
                .putShort((short) count)
                .putInt(page.length / PAGE_SIZE - 1);
    }

    private static ByteBuffer little(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Returns the FNV-1a hash. */
    private static long checksum(byte[] bytes, int start, int end) {
        long hash = 0xcbf29ce484222325L;
        for (int i = start; i < end; i++) {
            hash = (hash ^ (bytes[i] & 0xff)) * 0x100000001b3L;
        }
        return hash;
    }
}
