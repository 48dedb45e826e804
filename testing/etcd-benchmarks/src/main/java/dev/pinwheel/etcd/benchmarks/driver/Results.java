package dev.pinwheel.etcd.benchmarks.driver;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Collects the latencies of successful calls or events, and counts failures by category. Thread-safe. */
final class Results {
    // Workers are spread over several histograms, so that they rarely write to the same cache line.
    private static final int HISTOGRAMS = 16;

    private final LatencyHistogram[] histograms = new LatencyHistogram[HISTOGRAMS];
    private final Map<String, LongAdder> failures = new ConcurrentHashMap<>();

    Results() {
        for (int i = 0; i < HISTOGRAMS; i++) {
            histograms[i] = new LatencyHistogram();
        }
    }

    void succeeded(int worker, long nanos) {
        histograms[worker % HISTOGRAMS].record(nanos);
    }

    void failed(String errorClass) {
        failures.computeIfAbsent(errorClass, _ -> new LongAdder()).increment();
    }

    LatencyHistogram latencies() {
        LatencyHistogram all = new LatencyHistogram();
        for (LatencyHistogram histogram : histograms) {
            all.add(histogram);
        }
        return all;
    }

    Map<String, Long> failures() {
        Map<String, Long> counts = new TreeMap<>();
        failures.forEach((name, count) -> counts.put(name, count.sum()));
        return counts;
    }

    long failureCount() {
        return failures.values().stream().mapToLong(LongAdder::sum).sum();
    }
}
