package dev.pinwheel.etcd.transport.okhttp;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Route;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Scripts;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that a custom DNS resolver takes precedence over the IP address in a request's route (T9.2). */
class RoutesTest {
    private final Fixture fixture = OkHttpFixtures.fixture();

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void customResolver_overridesRouteAddress() throws Exception {
        RawServer server = fixture.plain(Scripts.answering(Scripts.ok("x")));
        Transport transport = fixture.closing(new OkHttpTransportFactory()
                .customize(client -> client.dns(_ -> List.of(InetAddress.getLoopbackAddress())))
                .create(TransportConfig.builder()
                        .connectTimeout(OkHttpFixtures.LONG_TIMEOUT)
                        .build()));
        Route elsewhere = new Route(Optional.of(InetAddress.getByName("127.0.0.2")), 0);
        URI uri = URI.create("http://etcd.invalid:" + server.uri("/").getPort() + "/");
        fixture.execute(
                        transport,
                        HttpRequest.builder("GET", uri).route(elsewhere).build())
                .awaitBody("x");
    }
}
