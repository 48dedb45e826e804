package dev.pinwheel.etcd.tests.simulation.search;

import dev.pinwheel.etcd.tests.simulation.check.Checker;
import dev.pinwheel.etcd.tests.simulation.run.Run;
import dev.pinwheel.etcd.tests.simulation.run.Script;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Runs many scripts, and reports each kind of violation once, with the shortest script that shows it. Several threads
 * may run scripts at once.
 */
public final class Search {

    private final String test;
    private final List<String> reports = new CopyOnWriteArrayList<>();
    private final Map<String, Long> counts = new TreeMap<>();
    private final Map<String, List<String>> failedRuns = new TreeMap<>();
    private int runs;
    private long calls;
    private Duration time = Duration.ZERO;

    public Search(String test) {
        this.test = test;
    }

    /**
     * Runs a script and returns its result, or empty if it did not finish. {@code replay} is the command-line option
     * that reruns only this script.
     */
    public Optional<Run.Result> run(Script script, String replay) {
        List<Run.Result> results = new ArrayList<>();
        Checker.CheckResult checkResult = runAndCheck(script, results::add);
        count(results, checkResult);
        checkResult.violations().stream().findFirst().ifPresent(violation -> {
            String rule = violation.rule();
            if (addFailure(rule, replay)) {
                String report = report(script, rule, replay);
                reports.add(report);
                System.out.println(report); // Print immediately, because the search may run for a long time.
            } else {
                System.out.println("Violated again: " + rule + "; replay with " + replay + "\n    "
                        + violation.evidence().lines().findFirst().orElse(""));
            }
        });
        return results.stream().findFirst();
    }

    void runHistory(long seed, SearchFilter filter) {
        run(RandomScripts.of(seed, filter), "-Dsimulation.seed=" + seed + filter.options());
    }

    synchronized boolean hasViolation() {
        return !failedRuns.isEmpty();
    }

    private synchronized void count(List<Run.Result> results, Checker.CheckResult checkResult) {
        runs++;
        for (Run.Result result : results) {
            calls += result.journal().calls.size();
            time = time.plus(result.journal().released.time());
        }
        checkResult.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
    }

    /** Returns whether this is the first run that breaks the rule. */
    private synchronized boolean addFailure(String rule, String replay) {
        List<String> failed = failedRuns.computeIfAbsent(rule, _ -> new ArrayList<>());
        failed.add(replay.substring(replay.indexOf('=') + 1));
        return failed.size() == 1;
    }

    private String report(Script script, String rule, String replay) {
        Script shortest = Boolean.getBoolean("simulation.whole")
                ? script
                : script.shrink(fewer -> runAndCheck(fewer, _ -> {}).violations().stream()
                        .anyMatch(found -> found.rule().equals(rule)));
        StringBuilder trace = new StringBuilder();
        Checker.CheckResult checkResult = runAndCheck(shortest, result -> {
            if (Boolean.getBoolean("simulation.trace")) {
                result.trace().lines().forEach(line -> trace.append(line).append('\n'));
            }
        });
        return checkResult.violations().stream()
                        .filter(found -> found.rule().equals(rule))
                        .findFirst()
                        .map(String::valueOf)
                        .orElse(rule)
                + "\nTo replay: mvn test -pl :etcd-simulation -am -Dsurefire.failIfNoSpecifiedTests=false -Dtest="
                + test
                + " "
                + replay
                + " -Dsimulation.trace=true\nMinimized script ("
                + shortest.steps().size() + " of " + script.steps().size()
                + " steps), run with " + shortest + "\n" + trace;
    }

    private static Checker.CheckResult runAndCheck(Script script, Consumer<Run.Result> reader) {
        try {
            Run.Result result = Run.of(script);
            reader.accept(result);
            return result.check();
        } catch (AssertionError stuck) {
            Checker.Violation violation = new Checker.Violation(
                    Checker.Guarantee.EVERY_CALL_TERMINATES, "the run did not finish", stuck + "\n" + stuck.getCause());
            return new Checker.CheckResult(List.of(violation), new TreeMap<>());
        }
    }

    /** Prints the search statistics, and fails if any guarantee was violated. */
    public synchronized void conclude() {
        System.out.printf(
                Locale.ROOT,
                "%s: %d runs, %d calls, %.1f simulated hours, %d runs with a violation%n",
                test,
                runs,
                calls,
                time.toSeconds() / 3600.0,
                failedRuns.values().stream().mapToInt(List::size).sum());
        counts.forEach((what, count) -> System.out.printf(Locale.ROOT, "%10d %s%n", count, what));
        if (!reports.isEmpty()) {
            throw new AssertionError("runs with a violation: " + failedRuns + "\n\n" + String.join("\n", reports));
        }
    }
}
