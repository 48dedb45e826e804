package dev.pinwheel.etcd.transport.apache;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.spi.UnsupportedOptionException;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the factory, and its hooks for customizing HttpClient's builders. */
class FactoryTest {
    private static final TransportConfig DEFAULTS = ApacheFixtures.config().build();

    @Test
    void serviceLoader_findsFactory() {
        assertThat(ServiceLoader.load(TransportFactory.class))
                .singleElement()
                .isInstanceOf(ApacheTransportFactory.class)
                .extracting(TransportFactory::name, TransportFactory::capabilities)
                .containsExactly(
                        "apache",
                        Set.of(Capability.ROUTES, Capability.SERVER_NAME, Capability.CALLER_RUNS, Capability.GRPC));
    }

    @Test
    void negotiatedHttp2_isRefusedByName() {
        // T1.2
        TransportConfig http2 = TransportConfig.builder().http2(Http2.NEGOTIATE).build();
        assertThatExceptionOfType(UnsupportedOptionException.class)
                .isThrownBy(() -> new ApacheTransportFactory().create(http2))
                .satisfies(refusal -> assertThat(refusal.option()).isEqualTo("http2"));
    }

    @Test
    void customize_runsInOrder_andLeavesTheFactoryUnchanged() throws Exception {
        List<String> seen = new ArrayList<>();
        ApacheTransportFactory plain = new ApacheTransportFactory();
        ApacheTransportFactory custom = plain.customize(_ -> seen.add("first"))
                .customize(_ -> seen.add("second"))
                .customize(builder -> builder.setUserAgent("asynchronous"))
                .customizeClassic(_ -> seen.add("classic"))
                .customizeClassic(builder -> builder.setUserAgent("classic"));
        plain.create(DEFAULTS).close();
        assertThat(seen).isEmpty();
        try (RawServer server = RawServer.plain(answering(ok("x")));
                Transport transport = custom.create(DEFAULTS)) {
            ApacheFixtures.execute(transport, get(server.uri("/"))).awaitBody();
            transport.executeOnCaller(get(server.uri("/")), RecordingListener.unlimited());
            assertThat(seen).containsExactly("first", "second", "classic");
            assertThat(server.requests())
                    .extracting(request -> request.headers().first("User-Agent").orElse("none"))
                    .containsExactly("asynchronous", "classic");
        }
    }

    @ParameterizedTest
    @CsvSource({"OFF, true", "PRIOR_KNOWLEDGE, false"})
    void customizeClassic_isApplicationCode_onlyIfTheClassicClientIsUsed(Http2 mode, boolean expected) {
        ApacheTransportFactory custom = new ApacheTransportFactory().customizeClassic(_ -> {});

        try (Transport transport =
                custom.create(ApacheFixtures.config().http2(mode).build())) {
            assertThat(transport.runsApplicationCode()).isEqualTo(expected);
        }
    }

    @Test
    @SuppressWarnings("NullAway") // The test passes null.
    void customize_withNull_throws() {
        ApacheTransportFactory factory = new ApacheTransportFactory();
        assertThatNullPointerException().isThrownBy(() -> factory.customize(null));
        assertThatNullPointerException().isThrownBy(() -> factory.customizeClassic(null));
    }
}
