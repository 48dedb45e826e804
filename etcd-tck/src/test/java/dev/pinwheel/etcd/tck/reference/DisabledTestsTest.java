package dev.pinwheel.etcd.tck.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.TransportTck;
import dev.pinwheel.etcd.tck.matrix.Cell;
import dev.pinwheel.etcd.tck.rule.Rule;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.platform.testkit.engine.EngineTestKit;

/** The report and the console must show which tests a skip has disabled. */
class DisabledTestsTest {
    private static final Path REPORTS = Path.of("target", "etcd-tck", "disabled");

    static class SkipsNothing extends TransportTck {
        @Override
        protected TransportFactory factory() {
            return new ReferenceTransportFactory(Flaws.none());
        }

        @Override
        protected Path reports() {
            return REPORTS;
        }
    }

    static class SkipsRetryRule extends SkipsNothing {
        SkipsRetryRule() {
            skip("T6.1", "the stack retries");
        }
    }

    static class SkipsRetryRuleWithoutHttp2 extends SkipsRetryRule {
        @Override
        protected TransportFactory factory() {
            return new ReferenceTransportFactory(Flaws.only(Flaw.RETRIES_ONCE));
        }
    }

    static class SkipsSniRuleWithOneMode extends SkipsNothing {
        SkipsSniRuleWithOneMode() {
            skip("T1.7", "the stack sends no name without a dot");
        }

        @Override
        protected TransportFactory factory() {
            return new ReferenceTransportFactory(Flaws.only(Flaw.HIDES_ITS_THREADS));
        }
    }

    static class SkipsGrpcRule extends SkipsNothing {
        SkipsGrpcRule() {
            skip("T8.3", "the stack buffers open requests");
        }
    }

    static class SkipsEverything extends SkipsNothing {
        SkipsEverything() {
            for (Rule rule : Rule.values()) {
                skip(rule.id(), "to count its tests");
            }
        }
    }

    @ExtendWith(WithoutTestBodies.class)
    static class OnlyCounts extends SkipsNothing {}

    static final class WithoutTestBodies implements InvocationInterceptor {
        @Override
        public void interceptTestMethod(
                Invocation<Void> test, ReflectiveInvocationContext<Method> call, ExtensionContext context) {
            test.skip();
        }

        @Override
        public void interceptTestTemplateMethod(
                Invocation<Void> test, ReflectiveInvocationContext<Method> call, ExtensionContext context) {
            test.skip();
        }
    }

    @Test
    void ruleOfTheMatrixIsSkipped_otherRulesShowTheirLoss() throws IOException {
        String printed = runOneTest(SkipsRetryRule.class);

        int cells = Cell.all().size();
        String matrix = "skipping T6.1 disabled the whole state matrix (" + cells + " cells)";
        assertThat(printed)
                .containsSubsequence(
                        "etcd-tck: reference is not compliant: skips T6.1 (",
                        "etcd-tck: " + matrix,
                        "etcd-tck: skipping T6.1 disabled the random exchanges");
        assertThat(report())
                .startsWith("# Transport \"reference\": not compliant: skips T6.1\n")
                .contains(matrix)
                .containsPattern("T1\\.1 .*\\| passed 1 \\|")
                .containsPattern("T2\\.1 .*; " + cells + " tests disabled by skipping T6.1 \\|")
                .containsPattern("T6\\.1 .*\\| skipped: the stack retries; \\d+ tests disabled by skipping T6.1 \\|");
    }

    @Test
    void cellsOfAnUnsupportedProtocol_areNotCounted() {
        long cells =
                Cell.all().stream().filter(cell -> !cell.protocol().isHttp2()).count();

        assertThat(runOneTest(SkipsRetryRuleWithoutHttp2.class)).contains("state matrix (" + cells + " cells)");
    }

    @Test
    void unsupportedModes_areNotCounted() {
        assertThat(runOneTest(SkipsSniRuleWithOneMode.class)).contains("skips disabled 1 test");
    }

    @Test
    void grpcRuleIsSkipped_showsThePartialLoss() throws IOException {
        String printed;
        System.setProperty(Cell.PROPERTY, "HTTP_2-IDLE-PING");
        try {
            printed = SuiteTests.printedBy(SuiteTests.select(
                    SkipsGrpcRule.class, Set.of("eventInState_keepsInvariants"), "MatrixSample")::execute);
        } finally {
            System.clearProperty(Cell.PROPERTY);
        }

        assertThat(printed)
                .contains(
                        "skipping T8.3 disabled 1 cell of the state matrix",
                        "skipping T8.3 disabled the random exchanges over gRPC",
                        "skipping T8.3 disabled the isolation test");
        assertThat(report()).containsPattern("T8\\.8 .*; 1 test disabled by skipping T8.3 \\|");
    }

    @Test
    void nothingIsSkipped_nothingIsCalledDisabled() throws IOException {
        assertThat(runOneTest(SkipsNothing.class) + report())
                .doesNotContain("disabled by", "skips disabled", "skipping");
    }

    /** Fails if a chapter uses an argument source that {@code PlannedTest} cannot count. */
    @Test
    @Tag("slow")
    void everyRuleIsSkipped_countsAsManyTestsAsJunitRuns() {
        long tests = EngineTestKit.engine("junit-jupiter")
                .selectors(selectClass(OnlyCounts.class))
                .execute()
                .testEvents()
                .succeeded()
                .count();

        assertThat(runOneTest(SkipsEverything.class)).contains("skips disabled " + tests + " tests");
    }

    private static String runOneTest(Class<? extends TransportTck> suite) {
        return SuiteTests.printedBy(SuiteTests.select(suite, Set.of("create_opensNoConnection"), "Factory")::execute);
    }

    private static String report() throws IOException {
        return Files.readString(REPORTS.resolve("reference.md"));
    }
}
