package dev.pinwheel.etcd.tck.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.spi.UnsupportedOptionException;
import dev.pinwheel.etcd.tck.TransportTck;
import dev.pinwheel.etcd.tck.exchange.Sample;
import dev.pinwheel.etcd.tck.rule.BrokenRuleError;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.Host;
import java.util.Set;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Events;

/** Tests that the TCK's randomly generated exchanges catch flawed transports. */
@Tag("slow")
class RandomExchangesTest {

    static class DeliversWithoutDemand extends TransportTck {
        @Override
        protected TransportFactory factory() {
            return new ReferenceTransportFactory(Flaws.only(Flaw.DELIVERS_WITHOUT_DEMAND));
        }

        /**
         * Lengthens the listener's pauses. The flaw is only visible if a chunk arrives during a pause, which can take
         * over 10 ms on a busy machine.
         */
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

    static class ReusesItsBuffer extends TransportTck {
        @Override
        protected TransportFactory factory() {
            return new ReferenceTransportFactory(Flaws.only(Flaw.REUSES_THE_BUFFER_OF_A_WAITING_BODY));
        }
    }

    static class DropsBrackets extends TransportTck {
        @Override
        protected TransportFactory factory() {
            return new ReferenceTransportFactory(Flaws.only(Flaw.DROPS_THE_BRACKETS_OF_IPV6));
        }
    }

    static class MisnamesRefusals extends TransportTck {
        @Override
        protected TransportFactory factory() {
            return new ReferenceTransportFactory(Flaws.only(Flaw.CALLS_A_REFUSED_CONNECTION_OTHER));
        }
    }

    static class WaitsInExecute extends TransportTck {
        @Override
        protected TransportFactory factory() {
            return new ReferenceTransportFactory(Flaws.only(Flaw.WAITS_FOR_A_CONNECTION_IN_EXECUTE));
        }

        @Override
        protected double timeFactor() {
            return 0.3;
        }
    }

    static class SkipsRuleOfGrpc extends HidesTruncation {
        SkipsRuleOfGrpc() {
            skip("T8.3", "the stack buffers open requests");
        }
    }

    static class SkipsRuleOfItsOnlyProtocol extends SkipsRuleOfGrpc {
        @Override
        protected TransportFactory factory() {
            return new TransportFactory() {
                @Override
                public String name() {
                    return "only-grpc";
                }

                @Override
                public Set<Capability> capabilities() {
                    return Set.of(Capability.GRPC);
                }

                @Override
                public Transport create(TransportConfig config) {
                    if (config.http2() != dev.pinwheel.etcd.spi.Http2.PRIOR_KNOWLEDGE) {
                        throw new UnsupportedOptionException("http2", "only HTTP/2");
                    }
                    return new Http2Transport(config, Flaws.none());
                }
            };
        }
    }

    @Test
    void executeThatWaitsForThePool_failsWithoutHanging() {
        assertThat(failureOf(play(WaitsInExecute.class)))
                .hasMessageStartingWith("T2.2: ")
                .hasMessageContaining("expected execute() to return immediately");
    }

    @Test
    void ipv6HostWithoutBrackets_failsRandomExchanges() {
        Assumptions.assumeTrue(Host.IPV6.isAvailable(), "this machine has no address ::1");
        assertThat(failureOf(play(DropsBrackets.class)))
                .hasMessageStartingWith("T6.3: ")
                .hasMessageContaining("but got ::1:");
    }

    @Test
    void wrongKindOfRefusedConnect_failsRandomExchanges() {
        assertThat(failureOf(play(MisnamesRefusals.class)))
                .hasMessageStartingWith("T5.2: ")
                .hasMessageContaining("\n  seen: over HTTP/1.1, ")
                .hasMessageContaining(": refused connect, ");
    }

    @Test
    void skippedRuleOfGrpc_leavesTheOtherProtocols() {
        assertThat(failureOf(play(SkipsRuleOfGrpc.class)).rules()).containsExactly(Rule.T3_11);
        play(SkipsRuleOfItsOnlyProtocol.class)
                .assertStatistics(tests -> tests.aborted(1).failed(0));
    }

    @Test
    void flawedTransport_failsRandomExchanges() {
        assertThat(failureOf(play(DeliversWithoutDemand.class)).rules()).containsExactly(Rule.T3_4);
        assertThat(failureOf(play(HidesTruncation.class)).rules()).containsExactly(Rule.T3_11);
        assertThat(failureOf(play(SignalsEmptyChunks.class)).rules()).containsExactly(Rule.T3_6);
    }

    @Test
    void failureWithGivenSeed_showsSampleAndCommand() {
        String configured = System.setProperty("etcd.tck.seed", "1");
        try {
            Events events = play(ReusesItsBuffer.class);

            assertThat(failureOf(events))
                    .hasMessageStartingWith("T6.2: ")
                    .hasMessageContaining("\n  seen: over HTTP/2, ")
                    .hasMessageContaining("\n  sample: Setup[")
                    .hasMessageContaining("\n    exchange 1 in round 1: ");
            assertThat(events.reportingEntryPublished().stream())
                    .map(event -> event.getRequiredPayload(ReportEntry.class)
                            .getKeyValuePairs()
                            .get("again"))
                    .contains(
                            "mvn test -Dtest='*#randomExchange_endsAsExpected' -Detcd.tck.seed=1 -Detcd.tck.tries=100");
        } finally {
            if (configured == null) {
                System.clearProperty("etcd.tck.seed");
            } else {
                System.setProperty("etcd.tck.seed", configured);
            }
        }
    }

    private static Events play(Class<? extends TransportTck> suite) {
        return EngineTestKit.engine("jqwik")
                .configurationParameter("jqwik.database", "")
                .configurationParameter("jqwik.shrinking.default", "OFF")
                .configurationParameter("jqwik.reporting.usejunitplatform", "true")
                .selectors(selectMethod(suite, "randomExchange_endsAsExpected", Sample.class))
                .execute()
                .testEvents();
    }

    private static BrokenRuleError failureOf(Events events) {
        events.assertStatistics(tests -> tests.failed(1));
        return (BrokenRuleError) events.failed()
                .list()
                .get(0)
                .getRequiredPayload(TestExecutionResult.class)
                .getThrowable()
                .orElseThrow();
    }
}
