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
        /** Saves a snapshot; see {@link SnapshotLoad}. */
        SNAPSHOT,
        /** Builds the client of the process, and reads a key. */
        FIRST
    }

    /** Prints one line. A rate other than 0 makes the loop an open one. */
    void run(KvCalls kv, int rate, PrintStream out) throws InterruptedException {
        CallLoop loop = loop(kv);
        loop.run(concurrency, rate);
        loop.print(Options.nameOf(operation), concurrency, out);
    }

    /** Writes the keys that are read, if they do not exist. */
    static void createKeys(KvCalls kv, String value) throws IOException {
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
        String lock = "/locks/" + UUID.randomUUID(); // etcd would go through the deleted keys of earlier turns.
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
