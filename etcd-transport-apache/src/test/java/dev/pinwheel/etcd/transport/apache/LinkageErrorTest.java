package dev.pinwheel.etcd.transport.apache;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.v3.EtcdClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A version conflict is reported to the caller. Customizers stand in for the library code that fails to link. */
class LinkageErrorTest {
    private final LinkageError error = new NoSuchMethodError("thrown by the test");

    @ParameterizedTest
    @CsvSource({"OFF, true", "OFF, false", "PRIOR_KNOWLEDGE, true", "PRIOR_KNOWLEDGE, false"})
    void errorOnIoThread_failsTheExchange(Http2 mode, boolean isInRequest) throws Exception {
        ApacheTransportFactory factory = new ApacheTransportFactory().customize(client -> {
            if (isInRequest) {
                client.addRequestInterceptorFirst((_, _, _) -> failToLink());
            } else {
                client.addResponseInterceptorFirst((_, _, _) -> failToLink());
            }
        });
        try (Fixture fixture = ApacheFixtures.fixture(factory)) {
            RawServer server = fixture.plain(
                    mode == Http2.OFF
                            ? answering(ok(""))
                            : Http2Peer.speaking(peer -> {
                                peer.emptyResponse(peer.awaitRequest());
                                peer.stall();
                            }));
            Transport transport = fixture.transport(options -> options.http2(mode));

            assertThat(fixture.execute(transport, get(server.uri("/"))).awaitFailure())
                    .rootCause()
                    .isSameAs(error);
        }
    }

    @Test
    void errorInBuild_keepsItsTypeAndPointsToVersionConflict() {
        ApacheTransportFactory factory = new ApacheTransportFactory().customize(_ -> failToLink());
        try (RawServer server = RawServer.plain(answering(ok("")))) {
            assertThatThrownBy(() -> EtcdClient.builder()
                            .endpoints(server.authority())
                            .transport(factory)
                            .build())
                    .isSameAs(error)
                    .hasStackTraceContaining("version conflict");
        }
    }

    private void failToLink() {
        throw error;
    }
}
