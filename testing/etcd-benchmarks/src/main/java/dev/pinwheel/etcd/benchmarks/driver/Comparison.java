package dev.pinwheel.etcd.benchmarks.driver;

import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Compares operations with the first one, or each with that of the first variant. They take turns, so that a busy
 * machine slows all of them down.
 *
 * <p>Prints a line for each number of callers, operation and variant: {@code compare OP CONCURRENCY CALLS_PER_SECOND
 * RATIO ERRORS VARIANT}. Rate and ratio are medians of the rounds.
 */
record Comparison(List<Integer> concurrencies, int rounds, Duration time, Duration warmUp, List<Variant> variants) {

    /** Makes calls, and counts those of the given time. */
    interface Load {
        Results run(int concurrency, Duration time) throws InterruptedException;
    }

    /** One operation of one client. */
    record Subject(Enum<?> operation, Variant variant, Load load) {}

    /** What was measured for a subject, by round. */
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
     * Returns what a subject is compared with: the same operation of the first variant, or else the first operation.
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
