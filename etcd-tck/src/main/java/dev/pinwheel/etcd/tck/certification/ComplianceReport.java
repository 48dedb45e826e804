package dev.pinwheel.etcd.tck.certification;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.tck.fixture.OptionRefusedSkip;
import dev.pinwheel.etcd.tck.fixture.Plural;
import dev.pinwheel.etcd.tck.rule.Level;
import dev.pinwheel.etcd.tck.rule.Rule;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the result of each rule as Markdown. */
final class ComplianceReport {

    private enum State {
        PASSED,
        FAILED,
        SKIPPED,
        NOT_APPLICABLE,
        PARTLY_RUN,
        NOT_RUN
    }

    private final Results results;
    private final Settings settings;
    private final DisabledTests disabled;

    ComplianceReport(Results results) {
        this.results = results;
        this.settings = results.settings();
        this.disabled = new DisabledTests(results);
    }

    void publish() {
        ReportFile file = new ReportFile(settings.factory(), settings.reports());
        file.print(file.publishRules(verdict(), markdown()));
        disabled.summary().forEach(Console::print);
    }

    private String markdown() {
        return "Capabilities: " + capabilities() + ". Time factor "
                + settings.timeouts().factor() + (settings.scale() ? ", at scale" : ", without scale") + ", Java "
                + Runtime.version() + ", " + Plural.of(results.tests(), "test") + ", " + seconds(results.duration())
                + ".\n\n"
                + costOfSkips()
                + "| rule | text | level | result | time |\n|---|---|---|---|---|\n"
                + Arrays.stream(Rule.values()).map(this::row).collect(Collectors.joining())
                + failures()
                + skippedTests();
    }

    private String costOfSkips() {
        String lines =
                disabled.summary().stream().map(line -> "- " + line + "\n").collect(Collectors.joining());
        return lines.isEmpty() ? "" : lines + "\n";
    }

    private String capabilities() {
        String declared = settings.factory().capabilities().stream()
                .sorted()
                .map(Capability::name)
                .collect(Collectors.joining(", "));
        return declared.isEmpty() ? "none" : declared;
    }

    private String row(Rule rule) {
        Duration time = Stream.concat(results.passed(rule).stream(), results.failed(rule).stream())
                .map(run -> run.duration())
                .reduce(Duration.ZERO, Duration::plus);
        String result =
                result(rule) + disabled.describe(rule).map(lost -> "; " + lost).orElse("");
        return "| " + rule.id() + " | " + rule.sentence() + " | "
                + rule.level().name().toLowerCase(Locale.ROOT) + " | " + result + " | " + seconds(time) + " |\n";
    }

    private String result(Rule rule) {
        int passed = results.passed(rule).size();
        return switch (state(rule)) {
            case PASSED -> "passed " + passed;
            case FAILED -> "**failed " + results.failed(rule).size() + "**, passed " + passed;
            case SKIPPED -> "skipped: " + settings.skips().get(rule);
            case NOT_APPLICABLE -> "not applicable" + reason(rule);
            case PARTLY_RUN -> "incomplete: passed " + passed + ", methods not run " + results.missing(rule);
            case NOT_RUN -> "not run" + reason(rule);
        };
    }

    private String reason(Rule rule) {
        return results.skipped(rule).stream()
                .flatMap(run -> run.skipped().stream())
                .findFirst()
                .map(why -> ": " + why.getMessage())
                .orElse("");
    }

    private State state(Rule rule) {
        if (settings.skips().containsKey(rule)) {
            return State.SKIPPED;
        }
        if (!results.failed(rule).isEmpty()) {
            return State.FAILED;
        }
        boolean isComplete = results.missing(rule) == 0;
        if (!results.passed(rule).isEmpty()) {
            return isComplete ? State.PASSED : State.PARTLY_RUN;
        }
        boolean undeclared = rule.capability()
                .filter(needed -> !settings.factory().capabilities().contains(needed))
                .isPresent();
        return undeclared || (isComplete && isAboutRefusedOptions(rule)) ? State.NOT_APPLICABLE : State.NOT_RUN;
    }

    /** A transport may refuse options by name. Rules about these options then do not apply. */
    private boolean isAboutRefusedOptions(Rule rule) {
        List<TestRun> skipped = results.skipped(rule);
        return !skipped.isEmpty()
                && skipped.stream()
                        .flatMap(run -> run.skipped().stream())
                        .allMatch(OptionRefusedSkip.class::isInstance);
    }

    private String verdict() {
        String broken = required(State.FAILED);
        String skipped = required(State.SKIPPED);
        String missing = required(State.NOT_RUN, State.PARTLY_RUN);
        if (!broken.isEmpty() || !skipped.isEmpty()) {
            return ReportFile.NOT_COMPLIANT + list(": breaks ", broken) + list(": skips ", skipped);
        }
        if (!missing.isEmpty()) {
            return "not certified" + list(": without ", missing);
        }
        String deviations = Arrays.stream(Rule.values())
                .filter(rule -> state(rule) == State.FAILED || state(rule) == State.SKIPPED)
                .map(Rule::id)
                .collect(Collectors.joining(", "));
        return "compliant" + list(", but for ", deviations);
    }

    private String required(State... states) {
        return Arrays.stream(Rule.values())
                .filter(rule ->
                        rule.level() == Level.REQUIRED && List.of(states).contains(state(rule)))
                .map(Rule::id)
                .collect(Collectors.joining(", "));
    }

    private static String list(String before, String rules) {
        return rules.isEmpty() ? "" : before + rules;
    }

    private String failures() {
        List<String> broken = Arrays.stream(Rule.values())
                .flatMap(rule -> results.failed(rule).stream()
                        .map(run -> "### " + rule.id() + " in " + run.name() + "\n\n```\n"
                                + run.broken().map(Throwable::getMessage).orElse("") + "\n```\n"))
                .toList();
        return broken.isEmpty() ? "" : "\n## Failures\n\n" + String.join("\n", broken);
    }

    private String skippedTests() {
        String tests = results.skipped().stream()
                .map(run -> "- " + run.name().split(" ", 2)[0] + ": "
                        + run.skipped().map(Throwable::getMessage).orElse("") + "\n")
                .distinct()
                .collect(Collectors.joining());
        return tests.isEmpty() ? "" : "\n## Skipped tests\n\n" + tests;
    }

    private static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1000.0);
    }
}
