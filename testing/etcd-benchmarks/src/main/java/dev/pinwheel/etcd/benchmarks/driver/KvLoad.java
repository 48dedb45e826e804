package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.v3.kv.Get;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Measures one operation of the v3 API in a {@link CallLoop}. */
record KvLoad(Operation operation, Mode mode, int concurrency, Duration time, Duration warmUp, String value) {
    private static final int KEYS = CallLoop.KEYS;
    private static final String PREFIX = "/bench/";
    private static final List<String> NAMES = IntStream.range(0, KEYS)
            .mapToObj(number -> PREFIX + String.format("k%04d", number))
            .toList();

    /** The operations that can be measured. */
    enum Operation {
        GET,
        PUT,
        /** Performs an exactly-once put. */
        PUT_ONCE,
        /** Performs an exactly-once put that may be batched into one transaction with other threads' puts. */
        PUT_JOINED,
        /** Reads all 1,000 keys. */
        RANGE,
        /** Acquires and releases a lock that all callers share. */
        LOCK,
        /** Acquires and releases the write lock of a shared read-write lock. */
        WRITE_LOCK,
        /** Acquires and releases a shared read-write lock, as a reader 90% of the time and as a writer otherwise. */
        READ_WRITE_LOCK,
        /** Writes a key that many watches observe; see {@link WatchLoad}. */
        WATCH,
        /** Measures heap usage with many open watches and leases; see {@link WatchLoad}. */
        MEMORY,
        /** Reads responses of several sizes; see {@link Growth}. */
        GROWTH,
        /** Saves a snapshot; see {@link SnapshotLoad}. */
        SNAPSHOT,
        /** Measures the time to build the process's first client and read one key. */
        FIRST
    }

    /** Runs the measurement and prints the result. {@code rate} is in calls per second, or 0 for back-to-back calls. */
    void run(KvCalls kv, int rate, PrintStream out) throws InterruptedException {
        CallLoop loop = loop(kv);
        loop.run(concurrency, rate);
        loop.print(Options.nameOf(operation), concurrency, out);
    }

    /** Creates the keys for the read benchmarks, unless they already exist. */
    static void createKeys(KvCalls kv, String value) {
        if (kv.get(Get.key(NAMES.get(KEYS - 1))) == 0) {
            for (String name : NAMES) {
                kv.put(name, value);
            }
        }
    }

    Results measure(KvCalls kv) throws InterruptedException {
        return loop(kv).run(concurrency, 0);
    }

    private CallLoop loop(KvCalls kv) {
        // Use a new lock name for each run, so that etcd doesn't have to scan keys that earlier runs deleted.
        String lock = "/locks/" + UUID.randomUUID();
        CallLoop.Call call = new CallLoop.Call() {
            @Override
            public void make(int caller, int number) throws IOException {
                call(kv, lock, caller, number);
            }

            @Override
            public CompletableFuture<?> start(int number) {
                String key = NAMES.get(number % KEYS);
                return operation == Operation.GET
                        ? kv.async().get(Get.key(key))
                        : kv.async().put(key, value);
            }
        };
        return new CallLoop(mode, call, time, warmUp);
    }

    private void call(KvCalls kv, String lock, int caller, int number) throws IOException {
        String key = NAMES.get(number % KEYS);
        switch (operation) {
            case GET -> expect(1, kv.get(Get.key(key)));
            case PUT -> kv.put(key, value);
            case PUT_ONCE -> kv.putOnce(key, value);
            case PUT_JOINED -> kv.putJoined(key, value);
            case LOCK -> kv.lock(lock).close();
            case WRITE_LOCK -> kv.readWriteLock(lock, true).close();
            case READ_WRITE_LOCK ->
                kv.readWriteLock(lock, (caller + number) % 10 == 0).close();
            case WATCH, MEMORY, GROWTH, SNAPSHOT, FIRST ->
                throw new IllegalArgumentException(
                        "--compare cannot measure " + Options.nameOf(operation) + "; use --bench");
            case RANGE -> expect(KEYS, kv.get(Get.prefix(PREFIX)));
        }
    }

    static void expect(int entries, int found) throws IOException {
        if (found != entries) {
            throw new IOException("found " + found + " entries, not " + entries);
        }
    }
}
