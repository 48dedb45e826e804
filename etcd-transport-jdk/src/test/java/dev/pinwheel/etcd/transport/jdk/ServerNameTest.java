package dev.pinwheel.etcd.transport.jdk;

import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.config;
import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.post;
import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.start;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Route;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Certificates;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawScript;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.net.InetAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Tests which name the client uses for SNI and for hostname verification. */
class ServerNameTest {
    private static final int RECORD_HEAD = 5;

    private final Certificates certificates = Certificates.ofAnotherAuthority();

    private TransportConfig.Builder secure() {
        return config().tls(certificates.client());
    }

    private static HttpRequest.Builder to(String host, RawServer server) {
        return HttpRequest.builder(
                        "POST",
                        URI.create("https://" + host + ":" + server.uri("/").getPort() + "/"))
                .route(new Route(Optional.of(InetAddress.getLoopbackAddress()), 0));
    }

    private RawServer serverOf(String name) {
        return RawServer.tls(
                certificates.server(CertificateSpec.server(name)).agreeingTo("h2"),
                Http2Peer.speaking(JdkFixtures::answerAll));
    }

    private static String clientHello(TransportConfig.Builder config, String host) throws Exception {
        AtomicReference<String> hello = new AtomicReference<>("");
        RawScript reading = connection -> {
            int length = ByteBuffer.wrap(connection.read(RECORD_HEAD)).getChar(3);
            hello.set(new String(connection.read(length), ISO_8859_1));
        };
        try (RawServer server = RawServer.plain(reading);
                Transport transport = new JdkTransport(config.build())) {
            start(transport, to(host, server)).awaitFailure(Kind.TLS);
            return String.valueOf(hello.get());
        }
    }

    @Test
    void hostWithoutDot_isIndicated() throws Exception {
        assertThat(clientHello(secure(), "localhost")).contains("localhost");
    }

    @Test
    void serverName_isIndicatedInPlaceOfHost() throws Exception {
        assertThat(clientHello(secure().serverName("members"), "localhost"))
                .contains("members")
                .doesNotContain("localhost");
    }

    @Test
    void serverName_isCheckedInPlaceOfHost() throws Exception {
        try (RawServer named = serverOf("members");
                RawServer unnamed = serverOf("127.0.0.1");
                Transport transport =
                        new JdkTransport(secure().serverName("members").build())) {
            start(transport, post(named)).awaitBody("");
            assertThat(start(transport, post(unnamed)).awaitFailure(Kind.TLS)).hasMessageContaining("members");
        }
    }

    @Test
    void addressOfRoute_isNeverChecked() throws Exception {
        try (RawServer named = serverOf("etcd.invalid");
                RawServer unnamed = serverOf("127.0.0.1");
                Transport transport = new JdkTransport(secure().build())) {
            start(transport, to("etcd.invalid", named)).awaitBody("");
            start(transport, to("etcd.invalid", unnamed)).awaitFailure(Kind.TLS);
        }
    }
}
