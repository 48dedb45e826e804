package dev.pinwheel.etcd.transport.jdk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.TlsConfig;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Certificates;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawScript;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that no exchange hangs when something goes wrong in the TLS layer. */
@Tag("slow")
class HostileTlsTest {
    private static final byte[] HELLO_REQUEST = {0x16, 3, 3, 0, 4, 0, 0, 0, 0};
    private static final Duration SHORT = Duration.ofMillis(500);
    private static final Duration LONG = Duration.ofSeconds(30); // A first handshake can be slow.

    private final Certificates certificates = Certificates.ofAnotherAuthority();

    private static Transport transport(TlsConfig tls, Duration connectTimeout) {
        return new JdkTransportFactory()
                .create(TransportConfig.builder()
                        .http2(Http2.PRIOR_KNOWLEDGE)
                        .connectTimeout(connectTimeout)
                        .tls(tls)
                        .build());
    }

    private static TransportException failure(URI uri, TlsConfig tls, Duration connectTimeout) throws Exception {
        try (Transport transport = transport(tls, connectTimeout)) {
            RecordingListener listener = RecordingListener.demanding(0, new Timeouts(6));
            transport.execute(HttpRequest.builder("POST", uri).build(), listener);
            return listener.awaitFailure();
        }
    }

    @Test
    void keyUpdateFlood_closesTheConnection() throws Exception {
        RawScript flood = connection -> {
            while (true) {
                connection.negotiated(); // Every call after the first requests a TLS key update.
            }
        };
        try (RawServer server =
                RawServer.tls(certificates.server().agreeingTo("h2").version("TLSv1.3"), flood)) {
            assertThat(failure(server.uri("/"), certificates.client(), SHORT).kind())
                    .isIn(Kind.PROTOCOL, Kind.CONNECT_TIMEOUT);
        }
    }

    @Test
    void keyUpdatesWhileServerKeepsReading_areAccepted() throws Exception {
        byte[] settings = {0, 0, 0, 4, 0, 0, 0, 0, 0};
        byte[] ping = {0, 0, 8, 6, 0, 0, 0, 0, 0, 1, 2, 3, 4, 5, 6, 7, 8};
        byte[] response = {0, 0, 1, 1, 5, 0, 0, 0, 1, (byte) 0x88};
        Timeouts longTimeouts = new Timeouts(10); // Round trips are slow on a busy machine.
        RawScript renewing = connection -> {
            connection.write(settings);
            for (int i = 0; i < 2_000; i++) {
                connection.negotiated();
                connection.write(ping);
                connection.read(ping.length); // The ACK has the same length as the PING.
            }
            connection.write(response);
            connection.stall();
        };
        try (RawServer server =
                        RawServer.tls(certificates.server().agreeingTo("h2").version("TLSv1.3"), renewing);
                Transport transport = transport(certificates.client(), LONG)) {
            RecordingListener listener = RecordingListener.demanding(Long.MAX_VALUE, longTimeouts);
            transport.execute(HttpRequest.builder("POST", server.uri("/")).build(), listener);
            listener.awaitBody("");
        }
    }

    @Test
    void handshakeWithoutEnd_endsAtConnectTimeout() throws Exception {
        // Use TLS 1.2, whose clients ignore HelloRequest messages during a handshake.
        SSLContext old = SSLContext.getInstance("TLSv1.2");
        X509TrustManager trust = certificates.client().trustManager();
        old.init(null, new TrustManager[] {trust}, null);
        RawScript flood = connection -> {
            while (true) {
                connection.write(HELLO_REQUEST);
            }
        };
        try (RawServer server = RawServer.plain(flood)) {
            URI uri = URI.create("https://" + server.authority());
            assertThat(failure(uri, new TlsConfig(old, trust, true), SHORT).kind())
                    .isEqualTo(Kind.CONNECT_TIMEOUT);
        }
    }

    @Test
    void errorOfTrustManager_endsTheExchange() throws Exception {
        NoClassDefFoundError error = new NoClassDefFoundError("thrown by the test");
        X509TrustManager broken = new X509TrustManager() {
            @Override
            public void checkClientTrusted(X509Certificate[] chain, String type) {
                throw error;
            }

            @Override
            public void checkServerTrusted(X509Certificate[] chain, String type) {
                throw error;
            }

            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return new X509Certificate[0];
            }
        };
        try (RawServer server =
                RawServer.tls(certificates.server().agreeingTo("h2"), Http2Peer.speaking(Http2Peer::stall))) {
            assertThat(failure(server.uri("/"), Certificates.clientTrusting(broken), LONG))
                    .hasCause(error);
        }
    }
}
