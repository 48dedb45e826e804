package dev.pinwheel.etcd.embedded.api.v3.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Writes snapshot databases and reads them back with a small parser. The real etcdutl also accepts these files, but it
 * isn't installed on every machine.
 */
final class DatabaseWriterTest {
    private static final int PAGE = 4_096;
    private static final int HEADER = 16;
    private static final int ELEMENT = 16;
    private static final int ROOT_IN_META = HEADER + 16;

    @Test
    void manyEntries_areFoundInOrder() {
        List<BucketEntry> entries = IntStream.range(10_000, 25_000)
                .mapToObj(number -> new BucketEntry(Bytes.utf8("key" + number), Bytes.utf8("value" + number)))
                .toList();
        assertThat(readBack(entries)).isEqualTo(entries);
    }

    @Test
    void entryLongerThanPage_isFound() {
        List<BucketEntry> entries = List.of(
                new BucketEntry(Bytes.utf8("a"), Bytes.utf8("1")),
                new BucketEntry(Bytes.utf8("b"), Bytes.utf8("x".repeat(3 * PAGE))),
                new BucketEntry(Bytes.utf8("c"), Bytes.utf8("2")));
        assertThat(readBack(entries)).isEqualTo(entries);
    }

    @Test
    void emptyBucket_hasNoEntries() {
        assertThat(readBack(List.of())).isEmpty();
    }

    private static List<BucketEntry> readBack(List<BucketEntry> entries) {
        byte[] file = DatabaseWriter.write(new TreeMap<>(Map.of("other", List.of(), "tested", entries)));
        ByteBuffer database = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN);
        List<BucketEntry> buckets = new ArrayList<>();
        read(database, database.getLong(ROOT_IN_META), buckets);
        assertThat(buckets).extracting(bucket -> bucket.key().toString()).containsExactly("other", "tested");
        ByteBuffer bucket =
                ByteBuffer.wrap(buckets.get(1).value().toByteArray()).order(ByteOrder.LITTLE_ENDIAN);
        List<BucketEntry> found = new ArrayList<>();
        read(database, bucket.getLong(), found);
        return found;
    }

    private static void read(ByteBuffer database, long page, List<BucketEntry> found) {
        int start = (int) page * PAGE;
        boolean isLeaf = database.getShort(start + 8) == 2;
        int count = database.getShort(start + 10);
        for (int i = 0; i < count; i++) {
            int element = start + HEADER + i * ELEMENT;
            if (isLeaf) {
                int key = element + database.getInt(element + 4);
                int keyLength = database.getInt(element + 8);
                int valueLength = database.getInt(element + 12);
                found.add(new BucketEntry(
                        bytes(database, key, keyLength), bytes(database, key + keyLength, valueLength)));
            } else {
                read(database, database.getLong(element + 8), found);
            }
        }
    }

    private static Bytes bytes(ByteBuffer database, int start, int length) {
        byte[] bytes = new byte[length];
        database.get(start, bytes);
        return Bytes.of(bytes);
    }
}
