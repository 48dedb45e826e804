package dev.pinwheel.etcd.tests.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Runs many scripts, and reports each kind of violation once, with the shortest script that shows it. */
final class Search {

    private final String test;
    private final Map<String, String> reports = new LinkedHashMap<>();
    private final Map<String, List<String>> failedRuns = new TreeMap<>();
    private int runs;
    private long calls;
    private Duration time = Duration.ZERO;

    Search(String test) {
        this.test = test;
    }

    /**
     * Runs a script, and returns its result if it has ended. {@code replay} is the option with which the test runs only
     * this one.
     */
    Optional<Run.Result> run(Script script, String replay) {
        runs++;
        List<Run.Result> results = new ArrayList<>();
        List<Judge.Violation> violations = violations(script, result -> {
            results.add(result);
            calls += result.journal().calls.size();
            time = time.plus(result.journal().released.time());
        });
        if (!violations.isEmpty()) {
            String rule = violations.get(0).rule();
            failedRuns
                    .computeIfAbsent(rule, unused -> new ArrayList<>())
                    .add(replay.substring(replay.indexOf('=') + 1));
            if (!reports.containsKey(rule)) {
                reports.put(rule, report(script, rule, replay));
                System.out.println(reports.get(rule)); // A long search shows it at once.
            } else {
                System.out.println("again: " + rule + ", with " + replay);
            }
        }
        return results.stream().findFirst();
    }

    private String report(Script script, String rule, String replay) {
        Script shortest = Boolean.getBoolean("simulation.whole")
                ? script
                : script.shrink(fewer -> violations(fewer, result -> {}).stream()
                        .anyMatch(found -> found.rule().equals(rule)));
        StringBuilder trace = new StringBuilder();
        List<Judge.Violation> violations = violations(shortest, result -> {
            if (Boolean.getBoolean("simulation.trace")) {
                result.trace().lines().forEach(line -> trace.append(line).append('\n'));
            }
        });
        return violations.stream()
                        .filter(found -> found.rule().equals(rule))
                        .findFirst()
                        .map(String::valueOf)
                        .orElse(rule)
                + "\nreplay: mvn test -pl :etcd-simulation -am -Dsurefire.failIfNoSpecifiedTests=false -Dtest=" + test
                + " "
                + replay
                + " -Dsimulation.trace=true\nshortest script, "
                + shortest.steps().size() + " of " + script.steps().size()
                + " steps: " + shortest + "\n" + trace;
    }

    private static List<Judge.Violation> violations(Script script, Consumer<Run.Result> reader) {
        try {
            Run.Result result = Run.of(script);
            reader.accept(result);
            return result.violations();
        } catch (AssertionError stuck) {
            return List.of(new Judge.Violation(
                    Judge.Promise.EVERYTHING_ENDS, "the run does not end", stuck + "\n" + stuck.getCause()));
        }
    }

    /** Prints what was searched, and fails if a promise was broken. */
    void conclude() {
        System.out.printf(
                Locale.ROOT,
                "%s: %d runs, %d calls, %.1f simulated hours, %d runs with a violation%n",
                test,
                runs,
                calls,
                time.toSeconds() / 3600.0,
                failedRuns.values().stream().mapToInt(List::size).sum());
        if (!reports.isEmpty()) {
            throw new AssertionError(
                    "runs with a violation: " + failedRuns + "\n\n" + String.join("\n", reports.values()));
        }
    }
}
