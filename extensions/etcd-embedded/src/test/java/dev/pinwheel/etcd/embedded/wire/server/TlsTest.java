package dev.pinwheel.etcd.embedded.wire.server;

import static dev.pinwheel.etcd.embedded.wire.server.Servers.bytes;
import static dev.pinwheel.etcd.embedded.wire.server.Servers.ok;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.embedded.Waits;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.embedded.tls.ServerTls;
import dev.pinwheel.etcd.embedded.tls.ServerTls.ClientAuth;
import java.io.IOException;
import java.util.HexFormat;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TlsTest {
    private static final String TLS_1_2 = "TLSv1.2";
    private static final String TLS_1_3 = "TLSv1.3";

    private final Servers servers = new Servers();
    private final CertificateAuthority authority = CertificateAuthority.create();
    private final SSLContext context = authority.serverContext(authority.issue(CertificateSpec.server()));
    private final SSLContext client = authority.clientContext();
    private final SSLContext knownClient = authority.clientContext(authority.issue(CertificateSpec.client("known")));

    @AfterEach
    void stopAll() {
        servers.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {TLS_1_2, TLS_1_3})
    @Tag("slow")
    void bodies_ofAnySize_areExchanged(String protocol) throws Exception {
        String large = "x".repeat(3_000_000);
        HttpServer server = start(ClientAuth.NONE, Servers::echo);
        SSLSocket socket = connect(server, client, protocol);
        try (RawClient client = new RawClient(socket)) {
            // The 4094-byte limit on the first request line doesn't apply over TLS.
            client.get("/" + "x".repeat(5_000));
            assertThat(client.readThrough("\r\n\r\n")).contains("200 OK");
            client.readThrough("0\r\n\r\n");
            client.send("PUT / HTTP/1.1\r\nHost: x\r\nContent-Length: 3000000\r\n\r\n" + large);
            assertThat(client.readThrough("\r\n\r\n")).contains("chunked");
            assertThat(client.readThrough("0\r\n\r\n")).hasSize("2dc6c1\r\n".length() + 3_000_001 + 7);
            assertThat(socket.getSession().getProtocol()).isEqualTo(protocol);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {TLS_1_2, TLS_1_3})
    void streams_endWithTheirClients(String protocol) throws Exception {
        CountDownLatch gone = new CountDownLatch(1);
        BlockingQueue<ResponseStream> open = new LinkedBlockingQueue<>();
        HttpServer server = start(ClientAuth.NONE, (_, exchange) -> {
            exchange.onClientGone(gone::countDown);
            open.add(exchange.stream(ok()));
        });
        try (RawClient socket = new RawClient(connect(server, client, protocol))) {
            socket.send(RawClient.GET);
            socket.readThrough("\r\n\r\n");
            open.take().write(bytes("event"));
            assertThat(socket.readThrough("event\r\n")).isEqualTo("5\r\nevent\r\n");
        }
        assertThat(gone.await(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    @Test
    @Tag("slow")
    void pipelinedRequests_areAllAnswered() throws Exception {
        HttpServer server = start(ClientAuth.NONE, Servers::echo);
        try (RawClient socket = new RawClient(connect(server, client, TLS_1_3))) {
            socket.send(RawClient.GET.repeat(5_000));
            for (int i = 0; i < 5_000; i++) {
                assertThat(socket.answer()).isEqualTo("200 OK|/");
            }
        }
    }

    @Test
    void http11_isSelected_whenItIsOffered() throws Exception {
        HttpServer server = start(ClientAuth.NONE, Servers::echo);

        assertThat(selected(server, "h2", "http/1.1")).isEqualTo("http/1.1");
        assertThat(selected(server)).isEmpty();
        assertThatThrownBy(() -> selected(server, "h2")).isInstanceOf(SSLException.class);
    }

    /** Sends a raw ClientHello, because the JDK's client rejects TLS 1.1 before it sends anything. */
    @Test
    void olderTls_isRefused() throws Exception {
        String headers = "160302002d" + "01000029";
        // TLS 1.1, the client random, no session ID, one cipher suite, and no compression.
        String hello = "0302" + "00".repeat(32) + "00" + "0002c009" + "0100";
        try (RawClient socket = new RawClient(start(ClientAuth.NONE, Servers::echo))) {
            socket.send(new String(HexFormat.of().parseHex(headers + hello), ISO_8859_1));

            assertThat(HexFormat.of().formatHex(bytes(socket.read(7))))
                    .as("a fatal protocol_version alert")
                    .startsWith("15")
                    .endsWith("0246");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {TLS_1_2, TLS_1_3})
    void trustedClient_isServed(String protocol) throws Exception {
        HttpServer server = start(ClientAuth.REQUIRED, Servers::echo);
        try (RawClient socket = new RawClient(connect(server, knownClient, protocol))) {
            socket.send(RawClient.GET);
            assertThat(socket.answer()).isEqualTo("200 OK|/");
        }
    }

    @Test
    @Tag("real-time") // The server drains the rejected handshake for only 500 ms before closing.
    void noCertificate_tls12_failsInHandshake() throws Exception {
        HttpServer server = start(ClientAuth.REQUIRED, Servers::echo);

        assertThatThrownBy(() -> connect(server, client, TLS_1_2)).isInstanceOf(SSLHandshakeException.class);
    }

    @Test
    void noCertificate_tls13_failsAfterHandshake() throws Exception {
        HttpServer server = start(ClientAuth.REQUIRED, Servers::echo);
        try (RawClient socket = new RawClient(connect(server, client, TLS_1_3))) {
            assertThatThrownBy(() -> {
                        socket.send(RawClient.GET);
                        socket.answer();
                    })
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void cleartext_isClosedWithoutResponse() throws Exception {
        try (RawClient socket = new RawClient(start(ClientAuth.NONE, Servers::echo))) {
            socket.send(RawClient.GET);
            assertThat(socket.rest()).isIn("<end>", "<reset>");
        }
    }

    @Test
    void faults_workOverTls() throws Exception {
        HttpServer server = start(ClientAuth.NONE, (request, exchange) -> {
            exchange.connection().writeRaw(bytes("HTTP/1.1 20"));
            if (request.target().equals("/close")) {
                exchange.connection().close();
            } else {
                exchange.connection().reset();
            }
        });
        try (RawClient socket = new RawClient(connect(server, client, TLS_1_3))) {
            socket.get("/close");
            assertThat(socket.rest()).isEqualTo("HTTP/1.1 20<end>");
        }
        try (RawClient socket = new RawClient(connect(server, client, TLS_1_3))) {
            socket.get("/reset");
            assertThat(socket.rest()).endsWith("<reset>");
        }
    }

    @Test
    void pauseAndStop_workDuringAHandshake() throws Exception {
        HttpServer server = start(ClientAuth.NONE, Servers::echo);
        server.pause();
        try (RawClient socket = new RawClient(server)) {
            socket.send("\u0016\u0003\u0001\u0000\u0005");
            server.resume();
            // Complete a handshake on a second connection, to be sure that the server has read the bytes above.
            assertThat(selected(server)).isEmpty();
            assertThat(socket.isSilentFor(200)).isTrue();
            server.stop();
            assertThat(socket.rest()).isEqualTo("<end>");
        }
    }

    private HttpServer start(ClientAuth clientAuth, Handler handler) throws Exception {
        ServerTls tls = new ServerTls(context, clientAuth);
        return servers.start(servers.config().withTls(tls), handler);
    }

    private static SSLSocket connect(HttpServer server, SSLContext context, String protocol) throws IOException {
        SSLSocket socket = (SSLSocket) context.getSocketFactory()
                .createSocket(server.address().getAddress(), server.address().getPort());
        socket.setEnabledProtocols(new String[] {protocol});
        socket.startHandshake();
        return socket;
    }

    private String selected(HttpServer server, String... offered) throws Exception {
        try (SSLSocket socket = (SSLSocket) client.getSocketFactory()
                .createSocket(server.address().getAddress(), server.address().getPort())) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(offered);
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            return socket.getApplicationProtocol();
        }
    }
}
