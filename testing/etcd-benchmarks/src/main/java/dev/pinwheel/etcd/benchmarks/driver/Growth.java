package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.v3.kv.Get;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures how read latency grows with response size, using a single caller that cycles through the sizes. Prints
 * {@code bench growth KEYS BYTES_OF_VALUE P50_US} for each size.
 */
record Growth(Duration time, Duration warmUp) {
    private static final long TURN_NANOS = 50_000_000;

    private record Size(int keys, int bytes, Get get, LatencyHistogram latencies) {}

    void run(KvCalls kv, PrintStream out) throws IOException {
        List<Size> sizes = new ArrayList<>();
        for (int bytes : List.of(64, 1_000, 100_000, 1_000_000)) {
            sizes.add(create(kv, 1, bytes));
        }
        for (int keys : List.of(10, 100, 1_000, 10_000)) {
            sizes.add(create(kv, keys, 64));
        }
        long from = System.nanoTime() + warmUp.toNanos();
        for (long begin = System.nanoTime(); begin - from < time.toNanos(); begin = System.nanoTime()) {
            for (Size size : sizes) {
                turn(kv, size, begin - from < 0 ? new LatencyHistogram() : size.latencies());
            }
        }
        for (Size size : sizes) {
            out.printf(
                    "bench growth %d %d %d%n",
                    size.keys(), size.bytes(), size.latencies().nanosAt(0.5) / 1_000);
        }
    }

    private static Size create(KvCalls kv, int keys, int bytes) {
        String prefix = "/growth/" + keys + "/" + bytes + "/";
        for (int i = 0; i < keys; i++) {
            kv.put(prefix + i, "v".repeat(bytes));
        }
        return new Size(keys, bytes, Get.prefix(prefix), new LatencyHistogram());
    }

    private static void turn(KvCalls kv, Size size, LatencyHistogram latencies) throws IOException {
        long end = System.nanoTime() + TURN_NANOS;
        for (long begin = System.nanoTime(); begin - end < 0; begin = System.nanoTime()) {
            KvLoad.expect(size.keys(), kv.get(size.get()));
            latencies.record(System.nanoTime() - begin);
        }
    }
}
