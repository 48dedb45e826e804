package dev.pinwheel.etcd.tests.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A 12 MB key range that takes many pages to scan. The keys have directory-style names and are written out of order.
 */
final class LongRange {
    static final KeyRange KEYS = KeyRange.prefix("long/");
    static final Get ALL = Get.range(KEYS);
    static final int SIZE = 1500;

    private LongRange() {}

    static void write(Kv kv, String mark) {
        String value = mark.repeat(8000);
        kv.putAll(IntStream.range(0, SIZE)
                .mapToObj(i -> Put.of("long/" + i % 7 + "/items/" + i, value + i))
                .toList());
        kv.put("long0", "outside");
    }

    /** Checks that a paged scan returns the same entries as a single get. */
    static void assertScans(Kv kv, Get get) {
        assertSame(kv.scan(get).stream().toList(), kv.get(get).entries());
    }

    /** Compares two lists of entries without printing their large values on failure. */
    static void assertSame(List<KeyValue> entries, List<KeyValue> expected) {
        assertThat(entries.stream().map(KeyValue::key).toList())
                .isNotEmpty()
                .isEqualTo(expected.stream().map(KeyValue::key).toList());
        assertThat(entries.equals(expected))
                .as("values and revisions are equal")
                .isTrue();
    }
}
