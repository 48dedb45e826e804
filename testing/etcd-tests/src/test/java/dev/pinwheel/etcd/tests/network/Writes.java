package dev.pinwheel.etcd.tests.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** Writes unique keys, and checks the outcomes that the client reported against the data in etcd. */
final class Writes {
    static final KeyRange RANGE = KeyRange.prefix("written/");

    private final AtomicInteger count = new AtomicInteger();
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final Map<String, EtcdException> failed = new ConcurrentHashMap<>();
    private volatile String latest = "";

    /** Writes a new key, and returns the failure if there is one. */
    Optional<EtcdException> put(Kv kv) {
        String key = "written/" + count.incrementAndGet();
        try {
            acknowledged.put(key, kv.put(key, "v").header().revision());
            latest = key;
            return Optional.empty();
        } catch (EtcdException failure) {
            failed.put(key, failure);
            return Optional.of(failure);
        }
    }

    /** Reads a key whose write was acknowledged, and returns the failure if there is one. */
    Optional<EtcdException> get(Kv kv) {
        String key = latest;
        try {
            Optional<KeyValue> read = kv.get(key.isEmpty() ? "none" : key);
            assertThat(read.map(KeyValue::modRevision)).as(key).isEqualTo(Optional.ofNullable(acknowledged.get(key)));
            return Optional.empty();
        } catch (EtcdException failure) {
            return Optional.of(failure);
        }
    }

    int acknowledged() {
        return acknowledged.size();
    }

    /**
     * Checks the reported outcomes against the stored keys, and that the watcher delivered every write once and in
     * order. The watcher must have been opened before the first write.
     */
    void assertAgreeWith(List<KeyValue> stored, Watcher watcher) {
        assertThat(stored).as("applied twice").noneMatch(entry -> entry.version() != 1);
        Map<String, Long> applied = stored.stream().collect(Collectors.toMap(KeyValue::key, KeyValue::modRevision));
        acknowledged.forEach(
                (key, revision) -> assertThat(applied.get(key)).as(key).isEqualTo(revision));
        failed.forEach(
                (key, failure) -> assertThat(failure.outcome() == Outcome.NOT_APPLIED && applied.containsKey(key))
                        .as("applied in spite of %s", failure)
                        .isFalse());

        List<KeyValue> delivered = new ArrayList<>();
        while (delivered.size() < stored.size()) {
            Optional<WatchEvent> event = watcher.next(Application.TIMEOUT);
            assertThat(event)
                    .as("event %d of %d", delivered.size() + 1, stored.size())
                    .isPresent();
            delivered.add(((WatchEvent.Put) event.orElseThrow()).entry());
        }
        assertThat(delivered).extracting(KeyValue::modRevision).isSorted();
        assertThat(new HashSet<>(delivered)).isEqualTo(new HashSet<>(stored));
    }
}
