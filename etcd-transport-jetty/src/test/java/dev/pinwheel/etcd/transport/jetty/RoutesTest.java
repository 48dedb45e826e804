package dev.pinwheel.etcd.transport.jetty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Route;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Scripts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.client.Destination;
import org.eclipse.jetty.client.HttpClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests Jetty-specific routing behavior that the TCK cannot observe (T9.2, T9.3). */
class RoutesTest {
    private final Fixture fixture = JettyFixtures.fixture();

    @AfterEach
    void close() {
        fixture.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"OFF", "PRIOR_KNOWLEDGE"})
    void olderGenerations_leaveNoDestination(Http2 mode) throws Exception {
        RawServer server = fixture.plain(
                mode == Http2.OFF
                        ? Scripts.answering(Scripts.ok(""))
                        : Http2Peer.speaking(peer -> {
                            while (true) {
                                peer.emptyResponse(peer.awaitRequest());
                            }
                        }));
        CompletableFuture<HttpClient> client = new CompletableFuture<>();
        TransportConfig config = JettyFixtures.config().http2(mode).build();
        Transport transport = fixture.closing(
                new JettyTransportFactory().customize(client::complete).create(config));
        for (int generation = 0; generation < 10; generation++) {
            HttpRequest request = HttpRequest.builder("GET", server.uri("/"))
                    .route(new Route(Optional.empty(), generation))
                    .build();
            fixture.execute(transport, request).awaitBody("");
        }
        fixture.timeouts()
                .await(() -> client.join().getBeans(Destination.class).size() == 1, "one destination is left");
        assertThat(client.join().getDestinations()).hasSize(1);
    }

    @Test
    void customResolver_overridesRouteAddress() throws Exception {
        RawServer server = fixture.plain(Scripts.answering(Scripts.ok("x")));
        Transport transport = fixture.closing(new JettyTransportFactory()
                .customize(client -> client.setSocketAddressResolver((_, port, _, found) ->
                        found.succeeded(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)))))
                .create(JettyFixtures.config().build()));
        Route elsewhere = new Route(Optional.of(InetAddress.getByName("127.0.0.2")), 0);
        URI uri = URI.create("http://etcd.invalid:" + server.uri("/").getPort() + "/");
        fixture.execute(
                        transport,
                        HttpRequest.builder("GET", uri).route(elsewhere).build())
                .awaitBody("x");
    }
}
