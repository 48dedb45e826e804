package dev.pinwheel.etcd.tck.certification;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.tck.exchange.ExchangeCheck;
import dev.pinwheel.etcd.tck.fixture.Plural;
import dev.pinwheel.etcd.tck.matrix.Cell;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.rule.SkippedRuleException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The tests that apply to a transport, but that its skips have disabled. Each set of arguments counts as one test. */
final class DisabledTests {

    private record Disabled(PlannedTest test, Set<Rule> skips) {}

    private final Settings settings;
    private final List<Disabled> tests = new ArrayList<>();
    private final boolean includesWholeMatrix;

    DisabledTests(Results results) {
        settings = results.settings();
        results.disabled().stream().filter(method -> !method.isMatrix()).forEach(this::addInvocations);
        // The two chapters of the matrix share one method, and divide the cells between them.
        Optional<PlannedTest> matrix =
                results.disabled().stream().filter(PlannedTest::isMatrix).findAny();
        matrix.ifPresent(this::addCells);
        includesWholeMatrix = matrix.isPresent();
        for (TestRun run : results.skipped()) {
            if (run.skipped().orElseThrow() instanceof SkippedRuleException aborted) {
                tests.add(new Disabled(run.planned(), aborted.skips()));
            }
        }
    }

    private void addInvocations(PlannedTest method) {
        Disabled each = new Disabled(method, settings.skipsAmong(method.rules()));
        tests.addAll(Collections.nCopies(method.invocations(settings.factory()), each));
    }

    private void addCells(PlannedTest matrix) {
        Set<Capability> capabilities = settings.factory().capabilities();
        Set<Rule> skips = settings.skipsAmong(matrix.rules());
        for (Cell cell : Cell.all()) {
            if (cell.whyNotApplicable(capabilities, settings.speaksHttp1()).isEmpty()) {
                tests.add(new Disabled(matrix.invokedWith(List.of(cell)), skips));
            }
        }
    }

    /** Returns a text such as "3 tests disabled by skipping T6.1"; empty if the rule has lost no test. */
    Optional<String> describe(Rule rule) {
        List<Disabled> own =
                tests.stream().filter(each -> each.test().certifies(rule)).toList();
        return own.isEmpty()
                ? Optional.empty()
                : Optional.of(Plural.of(own.size(), "test") + " disabled by skipping " + Rule.ids(skipsOf(own)));
    }

    /** Returns a line with the total, and one for the matrix and each random test if the skips affect them. */
    List<String> summary() {
        List<String> lines = new ArrayList<>();
        if (!tests.isEmpty()) {
            lines.add("skips disabled " + Plural.of(tests.size(), "test"));
        }
        List<Disabled> cells =
                tests.stream().filter(each -> each.test().isMatrix()).toList();
        String count = Plural.of(cells.size(), "cell");
        addLine(
                lines,
                skipsOf(cells),
                includesWholeMatrix ? "the whole state matrix (" + count + ")" : count + " of the state matrix");

        boolean declaresGrpc = settings.factory().capabilities().contains(Capability.GRPC);
        Set<Rule> ofExchanges = settings.skipsAmong(RandomTest.EXCHANGES.rules());
        addLine(lines, ofExchanges, "the random exchanges");
        if (declaresGrpc && ofExchanges.isEmpty()) {
            addLine(lines, settings.skipsAmong(ExchangeCheck.GRPC_RULES), "the random exchanges over gRPC");
        }
        if (declaresGrpc) {
            addLine(lines, settings.skipsAmong(RandomTest.NEIGHBOURS.rules()), "the isolation test");
        }
        return lines;
    }

    private static void addLine(List<String> lines, Set<Rule> skips, String what) {
        if (!skips.isEmpty()) {
            lines.add("skipping " + Rule.ids(skips) + " disabled " + what);
        }
    }

    private static Set<Rule> skipsOf(List<Disabled> tests) {
        return tests.stream().flatMap(each -> each.skips().stream()).collect(Collectors.toSet());
    }
}
