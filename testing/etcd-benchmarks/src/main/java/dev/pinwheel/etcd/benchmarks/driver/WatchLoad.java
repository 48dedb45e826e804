package dev.pinwheel.etcd.benchmarks.driver;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Benchmarks a v3 client with many watches. The watches stay open for later measurements. */
final class WatchLoad {
    private static final String VALUE = "v".repeat(64);
    private static final Duration TTL = Duration.ofSeconds(60);
    private static final int MAX_SECONDS = 30;

    /** The calls that the measurements need. */
    interface Client {
        /** Watches a key, and runs the action for each event from now on. */
        void watch(String key, Runnable whenEvent);

        void put(String key, String value);

        /** Writes a key with a new lease, which the client keeps alive. */
        void putLeased(String key, String value, Duration ttl);
    }

    private final Client client;
    // The prefix includes the process ID, because several drivers share one server.
    private final String prefix = "/watched/" + ProcessHandle.current().pid() + "/";
    private final Semaphore delivered = new Semaphore(0);
    private final Set<String> watched = new HashSet<>();

    WatchLoad(Client client) {
        this.client = client;
    }

    /**
     * Measures how long a write takes to reach every watch on its key. Prints {@code bench watch WATCHES
     * EVENTS_PER_SECOND P50_US P99_US 0}.
     */
    void delivery(int watches, Duration time, Duration warmUp, PrintStream out)
            throws IOException, InterruptedException {
        String key = prefix + watches;
        if (watched.add(key)) {
            for (int i = 0; i < watches; i++) {
                client.watch(key, delivered::release);
            }
        }
        LatencyHistogram latencies = new LatencyHistogram();
        long from = System.nanoTime() + warmUp.toNanos();
        long end = from + time.toNanos();
        for (long begin = System.nanoTime(); begin - end < 0; begin = System.nanoTime()) {
            client.put(key, VALUE);
            awaitEvents(watches);
            if (begin - from >= 0) {
                latencies.record(System.nanoTime() - begin);
            }
        }
        out.printf(
                "bench watch %d %d %d %d 0%n",
                watches,
                latencies.count() * 1_000 / time.toMillis(),
                latencies.nanosAt(0.5) / 1_000,
                latencies.nanosAt(0.99) / 1_000);
    }

    /** Measures heap usage with one watch and one lease per key. Prints {@code bench memory KEYS HEAP_KB}. */
    void memory(int keys, PrintStream out) throws IOException, InterruptedException {
        for (int i = 0; i < keys; i++) {
            String key = prefix + keys + "/" + i;
            client.watch(key, delivered::release);
            client.putLeased(key, VALUE, TTL);
        }
        awaitEvents(keys);
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        memory.gc();
        out.printf("bench memory %d %d%n", keys, memory.getHeapMemoryUsage().getUsed() / 1024);
    }

    private void awaitEvents(int count) throws IOException, InterruptedException {
        if (!delivered.tryAcquire(count, MAX_SECONDS, TimeUnit.SECONDS)) {
            throw new IOException("an event has not reached all watches within " + MAX_SECONDS + " s");
        }
    }
}
