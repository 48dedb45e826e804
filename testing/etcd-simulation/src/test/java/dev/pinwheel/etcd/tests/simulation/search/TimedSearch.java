package dev.pinwheel.etcd.tests.simulation.search;

import static org.junit.jupiter.api.Assertions.assertAll;

import dev.pinwheel.etcd.tests.simulation.run.InternalErrorLog;
import dev.pinwheel.etcd.tests.simulation.run.Workload;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The entry point for {@code bin/simulate}. Alternates between random scripts and random {@link Sweep} cases on several
 * threads. The thread count affects only speed, because the seeds determine what runs.
 */
final class TimedSearch {

    private static final int HISTORIES_OF_A_ROUND = 10;
    private static final int CASES_OF_A_ROUND = 9;

    private final SearchOptions options;
    private final Search histories = new Search("RandomHistoriesTest");
    private final Search sweep = new Search("SweepTest");
    private final AtomicLong started = new AtomicLong();
    private final long start = System.nanoTime();

    private TimedSearch(SearchOptions options) {
        this.options = options;
    }

    /** Runs a search with the given {@link SearchOptions}, and exits with an error if any guarantee is violated. */
    public static void main(String[] arguments) {
        SearchOptions options;
        try {
            options = SearchOptions.parse(arguments);
        } catch (IllegalArgumentException wrong) {
            System.err.println("simulate: " + wrong.getMessage());
            System.exit(2);
            return;
        }
        new TimedSearch(options).run();
    }

    private void run() {
        // Capture the log for the whole search, so that a finishing run does not re-enable logging for the others.
        try (var _ = InternalErrorLog.open();
                ExecutorService threads = Executors.newFixedThreadPool(options.threads())) {
            CompletableFuture.allOf(Stream.generate(() -> CompletableFuture.runAsync(this::work, threads))
                            .limit(options.threads())
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        }
        long count = Math.min(started.get(), options.histories().orElse(Long.MAX_VALUE));
        System.out.printf(
                "%d s on %d threads, seeds %d to %d%n",
                elapsed().toSeconds(), options.threads(), options.firstSeed(), options.firstSeed() + count - 1);
        assertAll(histories::conclude, sweep::conclude);
    }

    private void work() {
        while (goesOn()) {
            long number = started.getAndIncrement();
            if (number >= options.histories().orElse(Long.MAX_VALUE)) {
                return;
            }
            long seed = options.firstSeed() + number;
            histories.runHistory(seed, options.filter());
            if (options.histories().isEmpty() && seed % HISTORIES_OF_A_ROUND == 0 && goesOn()) {
                sampleSweep(new SplittableRandom(seed));
            }
        }
    }

    private void sampleSweep(SplittableRandom random) {
        List<Workload> workloads = options.filter().workloads();
        Workload workload = workloads.get(random.nextInt(workloads.size()));
        Sweep.random(workload, random)
                .sample(sweep, workload.kind() == Workload.Kind.LOAD ? 2 : CASES_OF_A_ROUND, random);
    }

    private boolean goesOn() {
        boolean hasFound = histories.hasViolation() || sweep.hasViolation();
        return elapsed().compareTo(options.time()) < 0 && !(hasFound && options.stopsAtViolation());
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - start);
    }
}
