package dev.pinwheel.etcd.tck.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.TransportTck;
import dev.pinwheel.etcd.tck.rule.BrokenRuleError;
import dev.pinwheel.etcd.tck.rule.Rule;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineTestKit;

/** The random exchanges of the suite find flaws. */
@Tag("slow")
class RandomExchangesTest {

    static class DeliversWithoutDemand extends TransportTck {
        @Override
        protected TransportFactory factory() {
            return new ReferenceTransportFactory(Flaws.only(Flaw.DELIVERS_WITHOUT_DEMAND));
        }

        /** The flaw shows only if a chunk arrives within a pause of the script, and a busy machine needs over 10 ms. */
        @Override
        protected double timeFactor() {
            return 10;
        }
    }

    static class HidesTruncation extends TransportTck {
        @Override
        protected TransportFactory factory() {
            return new ReferenceTransportFactory(Flaws.only(Flaw.HIDES_TRUNCATION));
        }
    }

    static class SignalsEmptyChunks extends TransportTck {
        @Override
        protected TransportFactory factory() {
            return new ReferenceTransportFactory(Flaws.only(Flaw.SIGNALS_EMPTY_CHUNKS));
        }
    }

    @Test
    void flawedTransport_failsRandomExchanges() {
        assertThat(rulesBrokenBy(DeliversWithoutDemand.class)).containsExactly(Rule.T3_4);
        assertThat(rulesBrokenBy(HidesTruncation.class)).containsExactly(Rule.T3_11);
        assertThat(rulesBrokenBy(SignalsEmptyChunks.class)).containsExactly(Rule.T3_6);
    }

    private static Set<Rule> rulesBrokenBy(Class<? extends TransportTck> suite) {
        return EngineTestKit.engine("jqwik")
                .configurationParameter("jqwik.database", "target/jqwik-database-of-flaws")
                .selectors(selectClass(suite))
                .execute()
                .testEvents()
                .failed()
                .stream()
                .map(event -> event.getRequiredPayload(TestExecutionResult.class)
                        .getThrowable()
                        .orElseThrow())
                .map(BrokenRuleError.class::cast)
                .flatMap(broken -> broken.rules().stream())
                .collect(Collectors.toSet());
    }
}
