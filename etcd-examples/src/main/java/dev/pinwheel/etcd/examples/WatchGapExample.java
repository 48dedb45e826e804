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
                    if (event instanceof WatchEvent.Put put) {
                        cache.remove(put.key());
                    } else if (event instanceof WatchEvent.Delete delete) {
                        cache.remove(delete.key());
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
