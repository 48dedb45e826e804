package dev.pinwheel.etcd.tck.certification;

import dev.pinwheel.etcd.tck.rule.Rule;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The results of all tests so far. Thread-safe. */
final class Results {
    private final Settings settings;
    private final long started = System.nanoTime();
    private final List<TestRun> runs = new CopyOnWriteArrayList<>();
    private final List<PlannedTest> missing;

    Results(Settings settings, List<PlannedTest> planned) {
        this.settings = settings;
        this.missing = new CopyOnWriteArrayList<>(planned);
    }

    Settings settings() {
        return settings;
    }

    Duration duration() {
        return Duration.ofNanos(System.nanoTime() - started);
    }

    int tests() {
        return runs.size();
    }

    void add(PlannedTest test, TestRun run) {
        missing.remove(test);
        runs.add(run);
    }

    /** Counts the test methods of a rule that apply to the transport, but have not run. */
    long missing(Rule rule) {
        return missing.stream().filter(test -> test.certifies(rule)).count();
    }

    /** The tests that found this rule broken, whichever rules they certify. */
    List<TestRun> failed(Rule rule) {
        return runs.stream()
                .filter(run ->
                        run.broken().stream().anyMatch(broken -> broken.rules().contains(rule)))
                .toList();
    }

    List<TestRun> passed(Rule rule) {
        return runs.stream()
                .filter(run -> run.rules().contains(rule) && run.hasPassed())
                .toList();
    }

    /** The tests that skipped themselves after they had started. */
    List<TestRun> skipped() {
        return runs.stream().filter(run -> run.skipped().isPresent()).toList();
    }

    List<TestRun> skipped(Rule rule) {
        return skipped().stream().filter(run -> run.rules().contains(rule)).toList();
    }
}
