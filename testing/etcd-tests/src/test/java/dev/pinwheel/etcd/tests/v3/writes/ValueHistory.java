package dev.pinwheel.etcd.tests.v3.writes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Get.SortKey;
import dev.pinwheel.etcd.v3.kv.Get.SortOrder;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Records the revision at which each value under a prefix was written, and fails if a value was written twice. */
final class ValueHistory {
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);

    private final EtcdClient observer;
    private final String prefix;
    private final Map<String, Long> revisions = new HashMap<>();
    private long read = 1;

    ValueHistory(EtcdClient observer, String prefix) {
        this.observer = observer;
        this.prefix = prefix;
    }

    /**
     * Reads new events up to revision {@code end}, and returns everything recorded so far. Revisions that have already
     * been read can safely be compacted.
     */
    Map<String, Long> readTo(long end) {
        long last = lastWriteUpTo(end);
        long giveUpAt = System.nanoTime() + MAX_WAIT.toNanos();
        try (Watcher watcher = observer.kv().watch(KeyRange.prefix(prefix), WatchOptions.after(read))) {
            while (watcher.position().revision() < last) {
                assertThat(giveUpAt - System.nanoTime())
                        .as("time left for the watch on %s to get from %s to %d", prefix, watcher.position(), last)
                        .isPositive();
                watcher.next(Duration.ofMillis(200)).ifPresent(event -> {
                    KeyValue entry = ((WatchEvent.Put) event).entry();
                    Long before = revisions.put(entry.value(), entry.modRevision());
                    // The same event can arrive twice if the previous call stopped partway through a revision.
                    assertThat(before).as("an earlier write of %s", entry).isIn(null, entry.modRevision());
                });
            }
            read = Math.max(end, watcher.position().revision());
        }
        return revisions;
    }

    /** Before etcd 3.4.25, an idle watch's position doesn't advance, so it may never get beyond this revision. */
    private long lastWriteUpTo(long end) {
        Get newest = Get.prefix(prefix)
                .atRevision(end)
                .keysOnly()
                .limit(1)
                .sortBy(SortKey.MOD_REVISION, SortOrder.DESCENDING);
        return observer.kv().get(newest).first().map(KeyValue::modRevision).orElse(0L);
    }
}
