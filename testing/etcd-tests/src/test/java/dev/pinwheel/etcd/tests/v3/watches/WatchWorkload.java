package dev.pinwheel.etcd.tests.v3.watches;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.tests.v3.watches.WriteHistory.Change;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.watch.Mirror;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A thread-safe random workload of writes, compactions, watches and mirrors. It records the results of each watch and
 * mirror, so that they can be checked afterwards.
 */
final class WatchWorkload {
    private static final Duration PATIENT = Duration.ofSeconds(30);

    private static final int RANGES = 20;
    private static final int KEYS = 12;

    private final EtcdClient client;
    private final List<WriteHistory> histories =
            Stream.generate(WriteHistory::new).limit(RANGES).toList();
    private final Queue<Supplier<Optional<String>>> checks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger gaps = new AtomicInteger();
    private volatile boolean hasFailed;

    WatchWorkload(EtcdClient client) {
        this.client = client;
    }

    /** Exercises one mirror or watch. Does nothing once a round has failed, to avoid waiting for more timeouts. */
    void round(Random random) throws InterruptedException {
        if (hasFailed) {
            return;
        }
        int range = random.nextInt(RANGES);
        try {
            switch (random.nextInt(4)) {
                case 0 -> watchFromPosition(range, random);
                case 1 -> watchFromNow(range, random);
                default -> mirror(range, random);
            }
        } catch (EtcdException | IllegalStateException failure) {
            hasFailed = true;
            checks.add(() -> Optional.of(failure.toString()));
        }
    }

    /** Checks every mirror and watch against the recorded writes, and returns the mismatches. */
    List<String> faults() {
        return checks.stream().map(Supplier::get).flatMap(Optional::stream).toList();
    }

    int compared() {
        return checks.size();
    }

    int gaps() {
        return gaps.get();
    }

    private void mirror(int range, Random random) {
        try (Mirror mirror = client.kv().mirror(keys(range))) {
            change(range, random);
            WatchPosition written = change(random.nextBoolean() ? range : random.nextInt(RANGES), random);
            mirror.await(written);
            List<KeyValue> entries = mirror.entries();
            checks.add(() -> histories.get(range).checkMirror(entries, written.revision()));
        }
    }

    private void watchFromPosition(int range, Random random) throws InterruptedException {
        WatchPosition stored = change(range, random);
        change(range, random);
        try (Watcher watcher =
                client.kv().watch(keys(range), WatchOptions.from(stored).snapshotAfterGap())) {
            List<WatchEvent> events = eventsUntil(put(range, random), () -> watcher.next(PATIENT));
            checks.add(() -> histories.get(range).checkWatch(stored.revision(), events));
        }
    }

    private void watchFromNow(int range, Random random) throws InterruptedException {
        BlockingQueue<WatchEvent> arrived = new LinkedBlockingQueue<>();
        CompletableFuture<Void> watch =
                client.async().kv().watch(keys(range), WatchOptions.fromNow().snapshotAfterGap(), arrived::add);
        try {
            long own = put(range, random).revision();
            List<WatchEvent> events = eventsUntil(
                    put(range, random), () -> Optional.ofNullable(arrived.poll(PATIENT.toSeconds(), TimeUnit.SECONDS)));
            WatchEvent first = events.get(0);
            long start = first instanceof WatchEvent.Snapshot
                    ? own
                    : Math.min(own, Change.of(first).revision());
            checks.add(() -> histories.get(range).checkWatch(start - 1, events));
        } finally {
            watch.cancel(true);
        }
    }

    private interface Events {
        Optional<WatchEvent> next() throws InterruptedException;
    }

    private List<WatchEvent> eventsUntil(WatchPosition last, Events source) throws InterruptedException {
        List<WatchEvent> events = new ArrayList<>();
        WatchEvent event;
        do {
            event = source.next().orElseThrow(() -> new IllegalStateException("a watch has not delivered " + last));
            events.add(event);
            gaps.addAndGet(event instanceof WatchEvent.Snapshot ? 1 : 0);
        } while (event.position().revision() < last.revision());
        return events;
    }

    private WatchPosition change(int range, Random random) {
        WatchPosition written = switch (random.nextInt(4)) {
            case 0 -> delete(range, random);
            case 1 -> putTwo(range, random);
            default -> put(range, random);
        };
        if (random.nextInt(100) == 0) {
            compact(written.revision());
        }
        return written;
    }

    private WatchPosition put(int range, Random random) {
        String key = key(range, random.nextInt(KEYS));
        WatchPosition written = client.kv().put(key, "").position();
        histories.get(range).add(new Change(key, written.revision(), false));
        return written;
    }

    private WatchPosition putTwo(int range, Random random) {
        int first = random.nextInt(KEYS - 1);
        String one = key(range, first);
        String other = key(range, first + 1);
        WatchPosition written = client.kv()
                .commit(Txn.when().then(Put.of(one, ""), Put.of(other, "")))
                .position();
        histories
                .get(range)
                .add(new Change(one, written.revision(), false), new Change(other, written.revision(), false));
        return written;
    }

    private WatchPosition delete(int range, Random random) {
        String key = key(range, random.nextInt(KEYS));
        Delete.Result result = client.kv().delete(Delete.key(key));
        if (result.deleted() > 0) {
            histories.get(range).add(new Change(key, result.position().revision(), true));
        }
        return result.position();
    }

    private void compact(long revision) {
        try {
            client.maintenance().compact(revision);
        } catch (RefusedException refused) {
            // COMPACTED only means that another thread compacted first.
            if (refused.reason() != RefusedException.Reason.COMPACTED) {
                throw refused;
            }
        }
    }

    private static KeyRange keys(int range) {
        return KeyRange.prefix(range + "/");
    }

    private static String key(int range, int number) {
        return range + "/" + number;
    }
}
