package dev.pinwheel.etcd.tests.v2.watch;

import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.OnGap;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * One client writes and others watch, while members fail one after the other. After every second fault, all watches
 * must catch up before the member is repaired.
 */
final class WatchScenario implements AutoCloseable {
    private static final String DIR = "/w";
    private static final Duration CATCHING_UP = Duration.ofSeconds(60);

    private final EtcdV2Client writing;
    private final List<EtcdV2Client> watching;
    private final WatchWriter writer;
    private final List<WatchLog> logs;
    private int faults;

    /** Opens ten watches per client. The {@code clients} function creates a client from a random seed. */
    WatchScenario(int watchingClients, IntFunction<EtcdV2Client> clients) {
        writing = clients.apply(0);
        watching = IntStream.rangeClosed(1, watchingClients).mapToObj(clients).toList();
        writer = new WatchWriter(writing, DIR);
        // Start just before the first write, so that the watches must also deliver that write.
        WatchOptions options = WatchOptions.after(writer.begin() - 1).withOnGap(OnGap.RESYNC);
        logs = IntStream.range(0, watchingClients)
                .mapToObj(i -> tenWatches(watching.get(i), i, options))
                .flatMap(List::stream)
                .toList();
    }

    private static List<WatchLog> tenWatches(EtcdV2Client etcd, int firstKey, WatchOptions options) {
        List<WatchLog> ten = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            String key = DIR + "/k" + (firstKey + i) % WatchWriter.KEYS;
            ten.add(WatchLog.of(key, etcd.keys().watcher(key, options)));
            ten.add(WatchLog.of(DIR, etcd.keys().watcher(DIR, options.withRecursive())));
        }
        for (int i = 0; i < 2; i++) {
            ten.add(WatchLog.of(DIR, etcd.async().keys().watch(DIR, options.withRecursive())));
        }
        return ten;
    }

    /**
     * Injects and repairs faults.
     *
     * @param writes the number of writes before each fault, and again during it
     * @param fault injects a fault, and returns the action that repairs it
     */
    void run(int rounds, int writes, Supplier<Runnable> fault) {
        for (int i = 0; i < rounds; i++) {
            writer.write(writes);
            Runnable repair = fault.get();
            faults++;
            writer.write(writes);
            if (i % 2 == 1) {
                WatchLog.awaitAll(logs, writer.written(), CATCHING_UP);
            }
            repair.run();
        }
        writer.finish();
        WatchLog.awaitLast(logs, CATCHING_UP);
    }

    /** Checks that no watch delivered an event twice, or lost an event without reporting a gap. */
    void verify() {
        logs.forEach(log -> log.verify(writer.written()));
    }

    /** Returns the number of gaps that the watches reported. */
    long gaps() {
        return logs.stream().mapToLong(WatchLog::gaps).sum();
    }

    @Override
    public String toString() {
        return "%d faults: %d written, %d unknown; %d watches: %d delivered, %d gaps"
                .formatted(
                        faults,
                        writer.written().size(),
                        writer.unknown(),
                        logs.size(),
                        logs.stream().mapToInt(log -> log.events().size()).sum(),
                        gaps());
    }

    @Override
    public void close() {
        watching.forEach(EtcdV2Client::close);
        writing.close();
    }
}
