package dev.pinwheel.etcd.tck.reference;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.TransportTck;
import dev.pinwheel.etcd.tck.rule.BrokenRuleError;
import dev.pinwheel.etcd.tck.rule.Rule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The TCK repeats many tests with {@code executeOnCaller}. Their results must be reported under the same rules as the
 * original tests.
 */
@Tag("slow")
class ExecuteOnCallerTest {
    private static final Path REPORTS = Path.of("target", "etcd-tck", "on-caller");
    private static final String TEST_OF_HEADERS = "headers_keepOrderAndDuplicates";

    /**
     * The first flaw is caught by the test's own assertion. The second is caught by the listener's built-in checks, so
     * it is reported under a different rule.
     */
    @ParameterizedTest
    @CsvSource({"LOSES_DUPLICATE_HEADERS, T3_3", "SIGNALS_THE_HEAD_TWICE, T2_3"})
    void failureOnCaller_namesBrokenRuleAndItsHint(Flaw flaw, Rule rule) throws IOException {
        List<BrokenRuleError> failures = run(flaw, "ExecuteOnCaller/Head");

        assertThat(failures).hasSize(1);
        assertThat(failures.get(0).rules()).containsExactly(rule);
        assertThat(failures.get(0))
                .hasMessageContaining("check: " + rule.hint())
                .hasMessageContaining("seen: with executeOnCaller over HTTP/1.1, ");
        assertThat(report())
                .startsWith("# Transport \"flawed\": not compliant: breaks " + rule.id() + "\n")
                .contains("### " + rule.id() + " in " + TEST_OF_HEADERS + " with executeOnCaller\n");
    }

    @Test
    void flawOfBothMethods_failsWithExecuteFirst() {
        List<BrokenRuleError> failures = run(Flaw.LOSES_DUPLICATE_HEADERS, "ExecuteOnCaller/Head", "Head");

        assertThat(failures).hasSize(2);
        assertThat(failures.get(0)).hasMessageNotContaining("executeOnCaller");
        assertThat(failures.get(1)).hasMessageContaining("executeOnCaller");
    }

    @Test
    void filteredTestsOnCaller_countForTheirOwnRule() throws IOException {
        Flaw unrelated = Flaw.NEVER_EVICTS;

        run(unrelated, "Head");

        // The rule has two tests, and each runs with execute and with executeOnCaller. Only one of those four ran.
        assertThat(report()).containsPattern("T3\\.3 .*\\| incomplete: passed 1, methods not run 3 ");
    }

    /** Runs the header test in the given nested test classes, and returns the failures in order. */
    private static List<BrokenRuleError> run(Flaw flaw, String... chapters) {
        return SuiteTests.failures(flaw, SuiteTests.select(Suite.class, Set.of(TEST_OF_HEADERS), chapters));
    }

    private static String report() throws IOException {
        return Files.readString(REPORTS.resolve("flawed.md"));
    }

    private record RunningOnCaller(Flaw flaw) implements TransportFactory {
        @Override
        public String name() {
            return "flawed";
        }

        @Override
        public Set<Capability> capabilities() {
            return Set.of(Capability.THREAD_PER_EXCHANGE, Capability.CALLER_RUNS);
        }

        @Override
        public Transport create(TransportConfig config) {
            return new ReferenceTransportFactory(Flaws.only(flaw)).create(config);
        }
    }

    @ExtendWith(FlawParameters.class)
    static class Suite extends TransportTck {
        private final Flaw flaw;

        Suite(Flaw flaw) {
            this.flaw = flaw;
        }

        @Override
        protected TransportFactory factory() {
            return new RunningOnCaller(flaw);
        }

        @Override
        protected Path reports() {
            return REPORTS;
        }
    }
}
