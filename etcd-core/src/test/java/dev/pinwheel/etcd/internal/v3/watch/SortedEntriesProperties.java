package dev.pinwheel.etcd.internal.v3.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.testing.Sampled;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;

/** Checks that {@code SortedEntries} behaves like a {@code TreeMap} under random puts and deletes. */
@Tag(Sampled.TAG)
class SortedEntriesProperties {
    private static final WatchPosition POSITION = new WatchPosition(WatchPosition.ApiVersion.V3, "", 1);

    @Property(tries = 100)
    void anyChanges_leaveTheEntriesOfASortedMap(
            @ForAll long seed,
            @ForAll @IntRange(max = 3_000) int first,
            @ForAll @IntRange(min = 1, max = 3_000) int keys) {
        Random random = new Random(seed);
        NavigableMap<Bytes, KeyValue> model = new TreeMap<>();
        for (int i = 0; i < first; i++) {
            KeyValue entry = entry(random, keys);
            model.put(entry.keyBytes(), entry);
        }
        SortedEntries entries = SortedEntries.of(List.copyOf(model.values()));
        List<KeyValue> before = new ArrayList<>(entries);
        SortedEntries original = entries;
        List<WatchEvent> revision = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            KeyValue entry = entry(random, keys);
            if (random.nextInt(3) > 0) {
                model.put(entry.keyBytes(), entry);
                revision.add(new WatchEvent.Put(entry, Optional.empty(), POSITION));
            } else {
                model.remove(entry.keyBytes());
                revision.add(new WatchEvent.Delete(entry.keyBytes(), 1, Optional.empty(), POSITION));
            }
            if (random.nextInt(5) == 0) {
                entries = entries.after(revision);
                revision.clear();
            }
        }
        entries = entries.after(revision);
        assertThat(entries).containsExactlyElementsOf(model.values());
        assertThat(original).as("never changes").containsExactlyElementsOf(before);
        for (int i = 0; i < 100; i++) {
            Bytes key = entry(random, keys).keyBytes();
            assertThat(entries.find(key).orElse(null)).isSameAs(model.get(key));
        }
        for (int i = 0; i < 10; i++) {
            Bytes key = entry(random, keys).keyBytes();
            for (KeyRange part : List.of(KeyRange.prefix(key), new KeyRange(key, Bytes.utf8("")))) {
                assertThat(entries.in(part))
                        .isEqualTo(model.values().stream()
                                .filter(entry -> part.contains(entry.keyBytes()))
                                .toList());
                assertThat(SortedEntries.NONE.in(part)).isEmpty();
            }
        }
    }

    private static KeyValue entry(Random random, int keys) {
        return KeyValue.of("key" + random.nextInt(keys), "" + random.nextInt());
    }
}
