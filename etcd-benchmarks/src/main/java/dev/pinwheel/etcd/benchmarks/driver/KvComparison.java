package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.benchmarks.driver.KvLoad.Operation;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Compares operations of the v3 API with the first one, or each with that of the first variant. They take turns, so
 * that a busy machine slows all of them down.
 *
 * <p>Prints a line for each number of callers, operation and variant: {@code compare OP CONCURRENCY CALLS_PER_SECOND
 * RATIO ERRORS VARIANT}. Rate and ratio are medians of the rounds.
 */
record KvComparison(
        List<String> endpoints,
        List<Operation> operations,
        List<Integer> concurrencies,
        int rounds,
        Duration time,
        Duration warmUp,
        List<Variant> variants) {

    static KvComparison of(Options options) {
        return new KvComparison(
                options.list("--endpoints", "", CommandLine::endpoint),
                options.list("--compare", "", name -> Options.named(Operation.class, name)),
                options.list("--concurrency", "1,8,64", text -> Options.atLeast(1, text)),
                options.number("--rounds", "15", 1),
                options.seconds("--seconds", "0.5"),
                options.seconds("--warmup", "2"),
                options.list("--variant", "apache", name -> Options.named(Variant.class, name)));
    }

    /** What was measured for one operation of one client, by round. */
    private record Series(
            Operation operation,
            Variant variant,
            KvCalls kv,
            List<Double> rates,
            List<Double> ratios,
            List<Long> errors) {
        private Series(Operation operation, Variant variant, KvCalls kv) {
            this(operation, variant, kv, new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }
    }

    void run(PrintStream out) throws IOException, InterruptedException {
        Map<Variant, KvCalls> clients = new LinkedHashMap<>();
        try {
            for (Variant variant : variants) {
                KvCalls kv = variant.connectV3(endpoints);
                clients.put(variant, kv);
                KvLoad.createKeys(kv);
            }
            for (int concurrency : concurrencies) {
                List<Series> all = operations.stream()
                        .flatMap(operation -> clients.entrySet().stream()
                                .map(client -> new Series(operation, client.getKey(), client.getValue())))
                        .toList();
                compare(all, concurrency, out);
            }
        } finally {
            clients.values().forEach(KvCalls::close);
        }
    }

    private void compare(List<Series> all, int concurrency, PrintStream out) throws InterruptedException {
        for (Series series : all) {
            measure(series, concurrency, warmUp);
        }
        for (int round = 0; round < rounds; round++) {
            for (Series series : all) {
                Results results = measure(series, concurrency, time);
                series.rates().add(results.latencies().count() * 1e9 / time.toNanos());
                series.ratios()
                        .add(series.rates().get(round)
                                / firstFor(series, all).rates().get(round));
                series.errors().add(results.failureCount());
            }
        }
        for (Series series : all) {
            out.printf(
                    Locale.ROOT,
                    "compare %s %d %.0f %.2f %d %s%n",
                    Options.nameOf(series.operation()),
                    concurrency,
                    median(series.rates()),
                    median(series.ratios()),
                    series.errors().stream().mapToLong(Long::longValue).sum(),
                    Options.nameOf(series.variant()));
        }
    }

    /** Returns what a series is compared with: the same operation of the first variant, or else the first operation. */
    private Series firstFor(Series series, List<Series> all) {
        return all.stream()
                .filter(one -> variants.size() == 1 || one.operation() == series.operation())
                .findFirst()
                .orElseThrow();
    }

    private Results measure(Series series, int concurrency, Duration each) throws InterruptedException {
        return new KvLoad(series.operation(), concurrency, each, Duration.ofMillis(50)).measure(series.kv());
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }
}
