package dev.pinwheel.etcd.tck.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.TransportTck;
import dev.pinwheel.etcd.tck.rule.BrokenRuleError;
import dev.pinwheel.etcd.tck.rule.Rule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Events;

/** Checks that the TCK's random isolation test catches a flawed transport, and that skipping its rule disables it. */
@Tag("slow")
class RandomNeighboursTest {
    private static final Flaw FLAW = Flaw.ENDS_THE_CONNECTION_FOR_A_LATE_FRAME;
    private static final Path REPORTS = Path.of("target", "etcd-tck", "flaws");

    static class Flawed extends TransportTck {
        @Override
        protected TransportFactory factory() {
            return new ReferenceTransportFactory(Flaws.only(FLAW));
        }

        @Override
        protected Path reports() {
            return REPORTS;
        }
    }

    static class Skipping extends Flawed {
        Skipping() {
            skip("T4.4", "a late frame ends the connection");
        }
    }

    @Test
    void flawedTransport_failsRandomNeighbours() throws IOException {
        assertThat(play(Flawed.class).failed().stream())
                .map(event -> event.getRequiredPayload(TestExecutionResult.class)
                        .getThrowable()
                        .orElseThrow())
                .singleElement()
                .isInstanceOfSatisfying(
                        BrokenRuleError.class,
                        broken -> assertThat(broken.rules()).containsExactly(Rule.T4_4))
                .asString()
                .contains("seen: over HTTP/2, ");
        assertThat(report()).contains(": not compliant: fails isolation");
    }

    @Test
    void skippedRule_skipsRandomNeighbours() throws IOException {
        play(Skipping.class).assertStatistics(tests -> tests.skipped(1).started(0));
        assertThat(report()).contains("| isolation | skipped: the transport skips T4.4 |");
    }

    private static Events play(Class<? extends TransportTck> suite) {
        return EngineTestKit.engine("jqwik")
                .configurationParameter("jqwik.database", "")
                .configurationParameter("jqwik.shrinking.default", "OFF")
                .selectors(selectMethod(suite, "randomNeighbours_disturbNoBystander", List.class))
                .execute()
                .testEvents();
    }

    private static String report() throws IOException {
        return Files.readString(REPORTS.resolve(FLAW.inWords() + ".md"));
    }
}
