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
    private final List<PlannedTest> disabled;
    private final List<PlannedTest> missing;

    /** Starts a run of the test methods that apply to the transport, including those that its skips disable. */
    Results(Settings settings, List<PlannedTest> applicable) {
        this.settings = settings;
        this.disabled = applicable.stream()
                .filter(test -> !settings.skipsAmong(test.rules()).isEmpty())
                .toList();
        this.missing = new CopyOnWriteArrayList<>(applicable);
        missing.removeAll(disabled);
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

    /** The test methods that certify a skipped rule, and therefore never start. */
    List<PlannedTest> disabled() {
        return disabled;
    }

    List<TestRun> ofChapter(Class<?> chapter, Variant variant) {
        return runs.stream()
                .filter(run -> run.planned().chapter() == chapter
                        && run.planned().variant().equals(variant))
                .toList();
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
