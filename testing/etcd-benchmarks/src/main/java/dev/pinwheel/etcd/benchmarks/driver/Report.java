package dev.pinwheel.etcd.benchmarks.driver;

import static java.util.stream.Collectors.joining;

import java.util.LinkedHashMap;
import java.util.Map;

/** A measurement's results, printed as one line of JSON with the fields in insertion order. */
final class Report {
    private final Map<String, Object> fields = new LinkedHashMap<>();

    /** Creates a report with the fields that are common to all measurements. */
    static Report of(
            CommandLine line, String op, int concurrency, Results results, ResourceUsage usage, FirstCall first) {
        LatencyHistogram latencies = results.latencies();
        Map<String, Long> failures = results.failures();
        double ops = latencies.count();
        double seconds = usage.nanos() / 1e9;
        return new Report()
                .put("driver", first.client())
                .put("op", op)
                .put("mode", Options.nameOf(line.mode()))
                .put("concurrency", concurrency)
                .put("seconds", seconds)
                .put("ops", latencies.count())
                .put(
                        "errors",
                        failures.values().stream().mapToLong(Long::longValue).sum())
                .put("error_classes", failures)
                .put("throughput", ops / seconds)
                .put("p50", latencies.nanosAt(.5) / 1e3)
                .put("p90", latencies.nanosAt(.9) / 1e3)
                .put("p99", latencies.nanosAt(.99) / 1e3)
                .put("p999", latencies.nanosAt(.999) / 1e3)
                .put("max", latencies.maxNanos() / 1e3)
                .put("cpu_s", usage.cpuNanos() / 1e9)
                .put("cpu_us_per_op", usage.cpuNanos() / 1e3 / ops)
                .put("gc_count", usage.collections())
                .put("gc_ms", usage.collectionMillis())
                .put("alloc_b_per_op", usage.allocatedBytes() / ops)
                .put("rss_peak_kb", ProcessStatus.peakResidentKb())
                .put("threads", ProcessStatus.threads())
                .put("first_op_ms", first.millis());
    }

    /** Adds a field. Its value must be a string, a number, or a map from names to numbers. */
    Report put(String name, Object value) {
        fields.put(name, value);
        return this;
    }

    /** Returns the report as JSON. All keys and strings are simple identifiers, so nothing needs escaping. */
    String toJson() {
        return json(fields);
    }

    private static String json(Object value) {
        if (value instanceof Map<?, ?> object) {
            return object.entrySet().stream()
                    .map(field -> json(field.getKey()) + ":" + json(field.getValue()))
                    .collect(joining(",", "{", "}"));
        }
        if (value instanceof Double number) {
            return Double.isFinite(number) ? String.valueOf(Math.round(number * 1e3) / 1e3) : "0.0";
        }
        return value instanceof Number ? value.toString() : "\"" + value + "\"";
    }
}
