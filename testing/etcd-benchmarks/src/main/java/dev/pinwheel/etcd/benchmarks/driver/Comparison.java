package dev.pinwheel.etcd.benchmarks.driver;

import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Compares the throughput of several operations or clients. They run in alternating rounds, so that background load on
 * the machine affects them all. The baseline is the first client (variant), or the first operation if there is only one
 * client.
 *
 * <p>Prints a line for each combination of concurrency, operation and variant: {@code compare OP CONCURRENCY
 * CALLS_PER_SECOND RATIO ERRORS VARIANT}. The rate and the ratio to the baseline are medians over all rounds.
 */
record Comparison(List<Integer> concurrencies, int rounds, Duration time, Duration warmUp, List<Variant> variants) {

    /** Generates load and measures it for the given duration. */
    interface Load {
        Results run(int concurrency, Duration time) throws InterruptedException;
    }

    /** A combination of operation and client to measure. */
    record Subject(Enum<?> operation, Variant variant, Load load) {}

    /** A subject's results, with one list element per round. */
    private record Series(Subject subject, List<Double> rates, List<Double> ratios, List<Long> errors) {
        private Series(Subject subject) {
            this(subject, new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }
    }

    static Comparison of(Options options) {
        return new Comparison(
                options.list("--concurrency", "1,8,64", text -> Options.atLeast(1, text)),
                options.number("--rounds", "15", 1),
                options.seconds("--seconds", "0.5"),
                options.seconds("--warmup", "2"),
                options.list("--variant", "apache", name -> Options.named(Variant.class, name)));
    }

    void run(List<Subject> subjects, PrintStream out) throws InterruptedException {
        for (int concurrency : concurrencies) {
            compare(subjects.stream().map(Series::new).toList(), concurrency, out);
        }
    }

    private void compare(List<Series> all, int concurrency, PrintStream out) throws InterruptedException {
        for (Series series : all) {
            series.subject().load().run(concurrency, warmUp);
        }
        for (int round = 0; round < rounds; round++) {
            for (Series series : all) {
                Results results = series.subject().load().run(concurrency, time);
                series.rates().add(results.latencies().count() * 1e9 / time.toNanos());
                series.ratios()
                        .add(series.rates().get(round)
                                / firstFor(series.subject(), all).rates().get(round));
                series.errors().add(results.failureCount());
            }
        }
        for (Series series : all) {
            out.printf(
                    Locale.ROOT,
                    "compare %s %d %.0f %.2f %d %s%n",
                    Options.nameOf(series.subject().operation()),
                    concurrency,
                    median(series.rates()),
                    median(series.ratios()),
                    series.errors().stream().mapToLong(Long::longValue).sum(),
                    Options.nameOf(series.subject().variant()));
        }
    }

    /**
     * Returns the baseline for a subject. With several variants, that is the same operation on the first variant. With
     * only one variant, it is the first operation.
     */
    private Series firstFor(Subject subject, List<Series> all) {
        return all.stream()
                .filter(one -> variants.size() == 1 || one.subject().operation().equals(subject.operation()))
                .findFirst()
                .orElseThrow();
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }
}
