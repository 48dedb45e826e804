package dev.pinwheel.etcd.tck.reference;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.TransportTck;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** If a transport opts out of the connection limit rule (T7.1), its built-in limit must not fail other tests. */
class SkippedLimitRuleTest {

    static class FiveAtOnce extends TransportTck {
        FiveAtOnce() {
            skip("T7.1", "the stack allows five requests for each host");
            skip("T6.5", "takes long");
        }

        @Override
        protected TransportFactory factory() {
            return new Factory();
        }

        @Override
        protected Path reports() {
            return Path.of("target", "etcd-tck", "flaws");
        }
    }

    @Test
    void limitOfFiveExchanges_passesMassCancellationTest() {
        SuiteTests.select(FiveAtOnce.class, Set.of("manyCancellations_endOnlyTheirOwnExchanges"), "Crowd")
                .execute()
                .testEvents()
                .assertStatistics(tests -> tests.succeeded(3).failed(0));
    }

    private static final class Factory implements TransportFactory {
        @Override
        public String name() {
            return "five-at-once";
        }

        @Override
        public Set<Capability> capabilities() {
            return Set.of(Capability.THREAD_PER_EXCHANGE);
        }

        @Override
        public Transport create(TransportConfig config) {
            return new ReferenceTransportFactory(Flaws.none())
                    .create(TransportConfig.builder()
                            .connectTimeout(config.connectTimeout())
                            .maxConnectionsPerEndpoint(5)
                            .build());
        }
    }
}
