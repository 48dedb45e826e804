package dev.pinwheel.etcd.tck.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectUniqueId;

import dev.pinwheel.etcd.tck.rule.BrokenRuleError;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.Host;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Event;

/**
 * Runs the TCK on flawed transports. Each {@link Flaw} must fail the rules that it breaks, and no others.
 *
 * <p>By default, only the tests for those rules run. To run the whole suite, set the {@code etcd.tck.flaws} system
 * property to {@code all} or to a comma-separated list of flaws. The state matrix is always skipped, because a basic
 * flaw would make most of its tests time out. {@link FlawedMatrixTest} covers the matrix instead.
 */
@Tag("slow")
@Tag("nightly")
class FlawedTransportsTest {
    private static final int SUITES_AT_ONCE = 16;
    // Timeouts are scaled down, because most of the run is spent waiting for events that never come.
    private static final double SHORT_TIMEOUTS = 0.4;

    // All TCK tests. They are discovered only once, because discovery takes more CPU time than testing a typical flaw.
    private final Set<? extends TestDescriptor> suite = EngineTestKit.engine("junit-jupiter")
            .selectors(selectClass(FlawedTransportTck.class))
            .discover()
            .getEngineDescriptor()
            .getDescendants();

    /** The rules that failed, with the tests that found them. */
    private record Result(Map<Rule, Set<String>> broken, List<String> otherFailures, long tests) {
        boolean isExpectedFor(Flaw flaw) {
            return otherFailures.isEmpty() && tests > 0 && broken.keySet().equals(flaw.breaks());
        }
    }

    @TestFactory
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    Stream<DynamicTest> flawedTransport_failsExactlyTheRulesItBreaks() throws Exception {
        String wanted = System.getProperty("etcd.tck.flaws", "");
        boolean wholeSuite = !wanted.isEmpty();
        Set<Flaw> flaws = EnumSet.allOf(Flaw.class);
        if (!wholeSuite) {
            flaws.removeIf(flaw -> flaw.breaks().isEmpty()); // Tests are selected by rule, and these flaws break none.
        } else if (!wanted.equals("all")) {
            flaws = EnumSet.copyOf(
                    Arrays.stream(wanted.split(",")).map(Flaw::valueOf).toList());
        }
        flaws.removeIf(Flaw::needsLeakCheck);
        if (!Host.IPV6.isAvailable()) {
            flaws.remove(Flaw.DROPS_THE_BRACKETS_OF_IPV6);
        }
        Map<Flaw, Result> results = runAll(flaws, wholeSuite);
        return results.entrySet().stream()
                .map(entry -> DynamicTest.dynamicTest(
                        entry.getKey().inWords(), () -> check(entry.getKey(), entry.getValue())));
    }

    private static void check(Flaw flaw, Result result) {
        assertThat(result.otherFailures()).as("failures that name no rule").isEmpty();
        assertThat(result.tests()).as("tests").isPositive();
        assertThat(result.broken().keySet())
                .as("the rules that fail, by %s", result.broken())
                .containsExactlyInAnyOrderElementsOf(flaw.breaks());
    }

    private Map<Flaw, Result> runAll(Set<Flaw> flaws, boolean wholeSuite) throws Exception {
        Map<Flaw, Result> results = new EnumMap<>(Flaw.class);
        // This flaw runs alone, because its test sets a proxy for the whole JVM.
        if (flaws.remove(Flaw.USES_THE_SYSTEM_PROXY)) {
            results.put(Flaw.USES_THE_SYSTEM_PROXY, run(Flaw.USES_THE_SYSTEM_PROXY, wholeSuite, 1));
        }
        // Each suite gets its own thread group, so that it can identify the threads it started.
        ExecutorService runners = Executors.newFixedThreadPool(
                SUITES_AT_ONCE, task -> new Thread(new ThreadGroup("suite"), task, "suite"));
        try {
            Map<Flaw, Future<Result>> running = new EnumMap<>(Flaw.class);
            flaws.forEach(flaw -> running.put(flaw, runners.submit(() -> run(flaw, wholeSuite, SHORT_TIMEOUTS))));
            for (Map.Entry<Flaw, Future<Result>> entry : running.entrySet()) {
                results.put(entry.getKey(), entry.getValue().get());
            }
        } finally {
            runners.shutdownNow();
        }
        // Short timeouts can expire on a busy machine, so rerun unexpected results with the normal timeouts.
        results.replaceAll((flaw, result) -> result.isExpectedFor(flaw) ? result : run(flaw, wholeSuite, 1));
        return results;
    }

    private DiscoverySelector[] select(Flaw flaw, boolean wholeSuite) {
        Set<Rule> rules = wholeSuite ? EnumSet.allOf(Rule.class) : flaw.breaks();
        return suite.stream()
                .filter(test -> certifiesAny(rules, test))
                .filter(test -> !test.getUniqueId().toString().contains("$Matrix"))
                .map(test -> selectUniqueId(test.getUniqueId()))
                .toArray(DiscoverySelector[]::new);
    }

    private static boolean certifiesAny(Set<Rule> rules, TestDescriptor test) {
        return test.getSource()
                .filter(MethodSource.class::isInstance)
                .map(source -> ((MethodSource) source).getJavaMethod().getAnnotation(Certifies.class))
                .filter(certifies -> !Collections.disjoint(rules, List.of(certifies.value())))
                .isPresent();
    }

    private Result run(Flaw flaw, boolean wholeSuite, double timeFactor) {
        var results = EngineTestKit.engine("junit-jupiter")
                .configurationParameter(FlawParameters.FLAW, flaw.name())
                .configurationParameter(FlawParameters.TIME_FACTOR, String.valueOf(timeFactor))
                .selectors(select(flaw, wholeSuite))
                .execute();
        Map<Rule, Set<String>> broken = new EnumMap<>(Rule.class);
        List<String> otherFailures = new ArrayList<>();
        results.allEvents().failed().stream().forEach(event -> {
            Throwable thrown = event.getRequiredPayload(TestExecutionResult.class)
                    .getThrowable()
                    .orElseThrow();
            if (thrown instanceof BrokenRuleError known) {
                known.rules()
                        .forEach(rule -> broken.computeIfAbsent(rule, _ -> new TreeSet<>())
                                .add(nameOf(event)));
            } else {
                otherFailures.add(nameOf(event) + ": " + thrown);
            }
        });
        return new Result(broken, otherFailures, results.testEvents().started().count());
    }

    private static String nameOf(Event event) {
        return event.getTestDescriptor()
                .getSource()
                .filter(MethodSource.class::isInstance)
                .map(source -> ((MethodSource) source).getMethodName())
                .orElseGet(() -> event.getTestDescriptor().getDisplayName());
    }
}
