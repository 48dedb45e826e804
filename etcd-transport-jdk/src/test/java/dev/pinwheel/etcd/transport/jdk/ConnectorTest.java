package dev.pinwheel.etcd.transport.jdk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.tck.fixture.Certificates;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectorTest {

    @ParameterizedTest
    @CsvSource({"http://etcd_1:2379, etcd_1", "http://[::1]:2379, ::1", "https://localhost, localhost"})
    void hostOf_knowsAllHosts(URI server, String host) {
        assertThat(Connector.hostOf(server)).isEqualTo(host);
    }

    @Test
    void refusedConnection_hasNoOtherReason() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket notListening = new Socket();
                JdkTransport transport = JdkFixtures.transport()) {
            notListening.bind(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0));
            // Connect the socket too. If it is only bound, macOS ignores connections to its port instead of refusing
            // them.
            notListening.connect(other.getLocalSocketAddress());
            URI server = URI.create("http://127.0.0.1:" + notListening.getLocalPort());
            assertThat(JdkFixtures.start(transport, HttpRequest.builder("POST", server))
                            .awaitFailure())
                    .cause()
                    .isInstanceOf(ConnectException.class)
                    .hasNoSuppressedExceptions();
        }
    }

    @Test
    void hugeConnectTimeout_doesNotOverflow() throws Exception {
        Certificates certificates = Certificates.ofAnotherAuthority();
        try (RawServer server = RawServer.tls(
                        certificates.server().agreeingTo("h2"), Http2Peer.speaking(JdkFixtures::answerAll));
                JdkTransport transport = new JdkTransport(JdkFixtures.config()
                        .tls(certificates.client())
                        .connectTimeout(Duration.ofMillis(Long.MAX_VALUE))
                        .build())) {
            JdkFixtures.start(transport, JdkFixtures.post(server)).awaitBody("");
        }
    }
}
