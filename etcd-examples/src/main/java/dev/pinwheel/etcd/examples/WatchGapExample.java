package dev.pinwheel.etcd.examples;

import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.util.Map;

/** The gap example in docs/programming/watches.md. A test runs it and checks that the page matches. */
public final class WatchGapExample {
    private WatchGapExample() {}

    /**
     * Removes changed keys from a cache, until its thread is interrupted.
     *
     * @param etcd a client
     * @param cache the cached values, by key
     */
    public static void invalidate(EtcdClient etcd, Map<String, String> cache) {
        // watches.md begins
        WatchOptions options = WatchOptions.fromNow();
        while (true) {
            try (Watcher watcher = etcd.kv().watch(KeyRange.prefix("users/"), options)) {
                for (WatchEvent event : watcher) {
                    switch (event) {
                        case WatchEvent.Put put -> cache.remove(put.key());
                        case WatchEvent.Delete delete -> cache.remove(delete.key());
                        case WatchEvent.Snapshot _ -> {} // These options never deliver a snapshot.
                    }
                }
            } catch (WatchGapException gap) {
                cache.clear();
                options = WatchOptions.from(gap.position());
            }
        }
        // watches.md ends
    }
}
