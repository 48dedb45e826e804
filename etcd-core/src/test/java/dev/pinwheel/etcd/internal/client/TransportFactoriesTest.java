package dev.pinwheel.etcd.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TransportFactoriesTest {
    private final TransportFactory jdk = new Named("jdk");
    private final TransportFactory jetty = new Named("jetty");

    private record Named(String name) implements TransportFactory {
        @Override
        public Set<Capability> capabilities() {
            return Set.of();
        }

        @Override
        public Transport create(TransportConfig config) {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void jdk_aloneOrNamed_isChosen() {
        assertThat(TransportFactories.only(List.of(jdk))).isSameAs(jdk);
        assertThat(TransportFactories.named("jdk", List.of(jetty, jdk))).isSameAs(jdk);
    }

    @Test
    void jdk_besideAnother_isNotChosen() {
        assertThat(TransportFactories.only(List.of(jdk, jetty))).isSameAs(jetty);
        assertThat(TransportFactories.only(List.of(jetty, jdk))).isSameAs(jetty);
    }

    @Test
    void jdk_besideTwoOthers_doesNotSettleTheChoice() {
        assertThatThrownBy(() -> TransportFactories.only(List.of(jdk, jetty, new Named("okhttp"))))
                .hasMessageStartingWith("2 etcd transports on the class path or module path: \"jetty\"")
                .hasMessageEndingWith("transport(\"jetty\")");
    }
}
