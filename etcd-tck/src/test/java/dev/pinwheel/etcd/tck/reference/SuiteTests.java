package dev.pinwheel.etcd.tck.reference;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinwheel.etcd.tck.TransportTck;
import dev.pinwheel.etcd.tck.rule.BrokenRuleError;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.testkit.engine.EngineTestKit;

/**
 * Runs individual TCK tests. Only the named nested classes are scanned, because discovering the whole suite takes
 * longer than running the tests.
 */
final class SuiteTests {
    private SuiteTests() {}

    /**
     * Prepares a run of the given test methods.
     *
     * @param chapters paths of nested classes, such as "OverHttp2/Failure"
     */
    static EngineTestKit.Builder select(Class<? extends TransportTck> suite, Set<String> methods, String... chapters) {
        PostDiscoveryFilter filter = test -> FilterResult.includedIf(test.getSource()
                .filter(source -> source instanceof MethodSource method && methods.contains(method.getMethodName()))
                .isPresent());
        EngineTestKit.Builder run = EngineTestKit.engine("junit-jupiter").filters(filter);
        for (String chapter : chapters) {
            List<Class<?>> enclosing = new ArrayList<>();
            Class<?> current = suite;
            for (String name : chapter.split("/", -1)) {
                enclosing.add(current);
                current = ReflectionSupport.findNestedClasses(
                                current, nested -> nested.getSimpleName().equals(name))
                        .get(0);
            }
            run.selectors(DiscoverySelectors.selectNestedClass(enclosing, current));
        }
        return run;
    }

    /** Runs the tests, and returns what the suite has printed. */
    static String printedBy(Runnable tests) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream console = System.out;
        System.setOut(new PrintStream(printed, true, UTF_8));
        try {
            tests.run();
        } finally {
            System.setOut(console);
        }
        return printed.toString(UTF_8);
    }

    /** Runs the tests on a transport with this flaw, and returns the failures in order. */
    static List<BrokenRuleError> failures(Flaw flaw, EngineTestKit.Builder tests) {
        return failures(flaw, tests, 1);
    }

    static List<BrokenRuleError> failures(Flaw flaw, EngineTestKit.Builder tests, double timeFactor) {
        return tests.configurationParameter(FlawParameters.FLAW, flaw.name())
                .configurationParameter(FlawParameters.TIME_FACTOR, String.valueOf(timeFactor))
                .execute()
                .testEvents()
                .failed()
                .map(event -> event.getRequiredPayload(TestExecutionResult.class)
                        .getThrowable()
                        .orElseThrow())
                .map(BrokenRuleError.class::cast)
                .toList();
    }
}
