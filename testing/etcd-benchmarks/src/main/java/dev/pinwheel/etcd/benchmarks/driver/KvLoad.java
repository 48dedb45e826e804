package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.v3.kv.Get;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Measures one operation of the v3 API. Prints one line: {@code bench OP CONCURRENCY CALLS_PER_SECOND P50_US P99_US
 * ERRORS CALLS}. Only the last figure includes the warm-up.
 */
record KvLoad(Operation operation, int concurrency, Duration time, Duration warmUp) {
    private static final int KEYS = 1_000;
    private static final String PREFIX = "/bench/";
    private static final List<String> NAMES = IntStream.range(0, KEYS)
            .mapToObj(number -> PREFIX + String.format("k%04d", number))
            .toList();
    private static final String VALUE = "v".repeat(64);

    /** What each call does. */
    enum Operation {
        GET,
        PUT,
        /** Writes exactly once. */
        PUT_ONCE,
        /** Writes exactly once, several keys in one transaction. */
        PUT_JOINED,
        /** Reads all 1,000 keys. */
        RANGE,
        /** Acquires and releases a lock that all callers share. */
        LOCK,
        /** Does the same with the writers' side of a read-write lock. */
        WRITE_LOCK,
        /** Does the same with a read-write lock, nine of ten times as a reader. */
        READ_WRITE_LOCK,
        /** Writes a key that many watches observe; see {@link WatchLoad}. */
        WATCH,
        /** Keeps many watches and leases; see {@link WatchLoad}. */
        MEMORY,
        /** Reads responses of several sizes; see {@link Growth}. */
        GROWTH,
        /** Builds the client of the process, and reads a key. */
        FIRST
    }

    void run(KvCalls kv, PrintStream out) throws InterruptedException {
        Results early = new Results();
        Results results = measure(kv, early);
        LatencyHistogram latencies = results.latencies();
        out.printf(
                "bench %s %d %d %d %d %d %d%n",
                Options.nameOf(operation),
                concurrency,
                latencies.count() * 1_000 / time.toMillis(),
                latencies.nanosAt(0.5) / 1_000,
                latencies.nanosAt(0.99) / 1_000,
                results.failureCount(),
                early.latencies().count() + latencies.count());
    }

    /** Writes the keys that are read, if they do not exist. */
    static void createKeys(KvCalls kv) throws IOException {
        if (kv.get(Get.key(NAMES.get(KEYS - 1))) == 0) {
            for (String name : NAMES) {
                kv.put(name, VALUE);
            }
        }
    }

    /** Calls that begin during the warm-up do not count. */
    Results measure(KvCalls kv) throws InterruptedException {
        return measure(kv, new Results());
    }

    private Results measure(KvCalls kv, Results early) throws InterruptedException {
        Results results = new Results();
        String lock = "/locks/" + UUID.randomUUID(); // etcd would go through the deleted keys of earlier turns.
        long from = System.nanoTime() + warmUp.toNanos();
        long end = from + time.toNanos();
        ExecutorService callers = Executors.newFixedThreadPool(concurrency);
        for (int i = 0; i < concurrency; i++) {
            int worker = i;
            callers.execute(() -> {
                int number = worker * KEYS / concurrency;
                for (long begin = System.nanoTime(); begin - end < 0; begin = System.nanoTime()) {
                    call(kv, lock, number++, begin - from < 0 ? early : results, worker, begin);
                }
            });
        }
        callers.shutdown();
        if (!callers.awaitTermination(time.plus(warmUp).toSeconds() + 60, TimeUnit.SECONDS)) {
            throw new IllegalStateException("calls did not end within a minute");
        }
        return results;
    }

    private void call(KvCalls kv, String lock, int number, Results results, int worker, long begin) {
        String key = NAMES.get(number % KEYS);
        try {
            switch (operation) {
                case GET -> expect(1, kv.get(Get.key(key)));
                case PUT -> kv.put(key, VALUE);
                case PUT_ONCE -> kv.putOnce(key, VALUE);
                case PUT_JOINED -> kv.putJoined(key, VALUE);
                case LOCK -> kv.lock(lock).close();
                case WRITE_LOCK -> kv.readWriteLock(lock, true).close();
                case READ_WRITE_LOCK ->
                    kv.readWriteLock(lock, (worker + number) % 10 == 0).close();
                case WATCH, MEMORY, GROWTH, FIRST ->
                    throw new IllegalArgumentException(
                            "--compare cannot measure " + Options.nameOf(operation) + "; use --bench");
                case RANGE -> expect(KEYS, kv.get(Get.prefix(PREFIX)));
            }
            results.succeeded(worker, System.nanoTime() - begin);
        } catch (EtcdException failed) {
            results.failed(failed.outcome().name());
        } catch (IOException failed) {
            results.failed(failed.getClass().getSimpleName());
        }
    }

    static void expect(int entries, int found) throws IOException {
        if (found != entries) {
            throw new IOException("found " + found + " entries, not " + entries);
        }
    }
}
