package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;

/** Watches keys that another process writes. Each run resumes where the previous watch stopped. Not thread-safe. */
final class FeedWatch implements FaultWorkload.Step {
    private static final KeyRange FEED = KeyRange.prefix("/w/feed/");

    private final Kv kv;
    private final ResultLog log;
    private WatchOptions next = WatchOptions.fromNow();

    FeedWatch(Kv kv, ResultLog log) {
        this.kv = kv;
        this.log = log;
    }

    @Override
    public void run(long number) {
        try (Watcher watcher = kv.watch(FEED, next)) {
            next = WatchOptions.from(watcher.position());
            print("created", watcher.position().revision());
            for (WatchEvent event : watcher) {
                next = WatchOptions.from(event.position());
                // The revision identifies the event, because the writer changes only one key per revision.
                print("event", event.position().revision());
            }
        } catch (WatchGapException gap) {
            next = WatchOptions.from(gap.position());
            log.begin("watch").fail(gap);
        } catch (EtcdException failure) {
            log.begin("watch").fail(failure);
        }
    }

    private void print(String outcome, long revision) {
        log.event("watch", outcome, "-", Long.toString(revision));
    }
}
