package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.benchmarks.driver.KvLoad.Operation;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Compares the throughput of several v3 operations. They run in alternating rounds, so that background load on the
 * machine affects them all.
 *
 * <p>Prints a line for each combination of concurrency and operation: {@code compare OP CONCURRENCY CALLS_PER_SECOND
 * RATIO ERRORS VARIANT}. The rate and the ratio to the first operation are medians over all rounds.
 */
record KvComparison(
        ClientSetup setup,
        Variant variant,
        List<Operation> operations,
        List<Integer> concurrencies,
        int rounds,
        Duration time,
        Duration warmUp,
        String value) {

    /** An operation's results, with one list element per round. */
    private record Series(Operation operation, List<Double> rates, List<Double> ratios, List<Long> errors) {
        private Series(Operation operation) {
            this(operation, new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }
    }

    static KvComparison of(Options options) {
        return new KvComparison(
                ClientSetup.of(options),
                Variant.of(options),
                options.list("--compare", "", name -> Options.named(Operation.class, name)),
                options.list("--concurrency", "1,8,64", text -> Options.atLeast(1, text)),
                options.number("--rounds", "15", 1),
                options.seconds("--seconds", "0.5"),
                options.seconds("--warmup", "2"),
                options.v3Value());
    }

    void run(PrintStream out) throws InterruptedException {
        try (KvCalls kv = KvCalls.connect(setup, variant)) {
            KvLoad.createKeys(kv, value);
            for (int concurrency : concurrencies) {
                compare(kv, concurrency, out);
            }
        }
    }

    private void compare(KvCalls kv, int concurrency, PrintStream out) throws InterruptedException {
        List<Series> all = operations.stream().map(Series::new).toList();
        for (Operation operation : operations) {
            load(operation, concurrency, warmUp).measure(kv);
        }
        for (int round = 0; round < rounds; round++) {
            for (Series series : all) {
                Results results = load(series.operation(), concurrency, time).measure(kv);
                series.rates().add(results.latencies().count() * 1e9 / time.toNanos());
                series.ratios()
                        .add(series.rates().get(round) / all.get(0).rates().get(round));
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
                    Options.nameOf(variant));
        }
    }

    private KvLoad load(Operation operation, int concurrency, Duration duration) {
        return new KvLoad(operation, Mode.SYNC, concurrency, duration, Duration.ofMillis(50), value);
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }
}
