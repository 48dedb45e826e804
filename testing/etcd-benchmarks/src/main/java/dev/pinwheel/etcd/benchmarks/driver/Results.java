package dev.pinwheel.etcd.benchmarks.driver;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** The latencies of successful calls or events, and the number of failures by class. Safe for use by many threads. */
final class Results {
    private static final int HISTOGRAMS = 16; // Several, so that workers rarely write to the same cache line.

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
        failures.computeIfAbsent(errorClass, name -> new LongAdder()).increment();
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
