package dev.pinwheel.etcd.tests.v3.writes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** The revision of each value that was written below a prefix. No value may be written twice. */
final class ValueHistory {
    private final EtcdClient observer;
    private final String prefix;
    private final Map<String, Long> revisions = new HashMap<>();
    private long read = 1;

    ValueHistory(EtcdClient observer, String prefix) {
        this.observer = observer;
        this.prefix = prefix;
    }

    /** Reads the history up to a revision, and returns all of it. What was read before may have been compacted. */
    Map<String, Long> readTo(long end) {
        try (Watcher watcher = observer.kv().watch(KeyRange.prefix(prefix), WatchOptions.after(read))) {
            while (watcher.position().revision() < end) {
                watcher.next(Duration.ofMillis(200)).ifPresent(event -> {
                    KeyValue entry = ((WatchEvent.Put) event).entry();
                    Long before = revisions.put(entry.value(), entry.modRevision());
                    // The last reading may have ended inside of a revision.
                    assertThat(before).as("an earlier write of %s", entry).isIn(null, entry.modRevision());
                });
            }
            read = watcher.position().revision();
        }
        return revisions;
    }
}
