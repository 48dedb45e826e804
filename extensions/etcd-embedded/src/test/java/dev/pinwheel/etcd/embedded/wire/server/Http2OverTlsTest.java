package dev.pinwheel.etcd.embedded.wire.server;

import static dev.pinwheel.etcd.embedded.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcTestServer;
import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.embedded.wire.http2.FrameClient;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests HTTP/2 over TLS, using the JDK's client and raw frames. */
class Http2OverTlsTest {
    private final CertificateAuthority authority = CertificateAuthority.create();
    private final GrpcTestServer servers = new GrpcTestServer();

    @AfterEach
    void stopAll() {
        servers.close();
    }

    private InetSocketAddress start(EtcdVersion release) throws Exception {
        return servers.start(release, ServerConfig.named("h2-tls").withTls(authority.serverTls()))
                .address();
    }

    private HttpResponse<byte[]> send(HttpClient.Version version, URI uri, String type, byte[] body) throws Exception {
        HttpClient client = HttpClient.newBuilder()
                .version(version)
                .sslContext(authority.clientContext())
                .build();
        HttpRequest request = HttpRequest.newBuilder(uri)
                .header("Content-Type", type)
                .POST(BodyPublishers.ofByteArray(body))
                .build();
        return client.send(request, BodyHandlers.ofByteArray());
    }

    private static URI uri(InetSocketAddress server, String path) {
        return URI.create("https://127.0.0.1:" + server.getPort() + path);
    }

    @ParameterizedTest
    @CsvSource({"HTTP_2", "HTTP_1_1"})
    @Tag("slow")
    void requests_reachTheHandlerForHttp1(HttpClient.Version version) throws Exception {
        byte[] large = "x".repeat(3_000_000).getBytes(java.nio.charset.StandardCharsets.US_ASCII);
        InetSocketAddress server = start(EtcdVersion.V3_6);
        HttpResponse<byte[]> response = send(version, uri(server, "/v2/keys?a=b"), "text/plain", large);

        assertThat(response.version()).isEqualTo(version);
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("content-type")).contains("text/plain");
        assertThat(new String(response.body(), 0, 20, java.nio.charset.StandardCharsets.US_ASCII))
                .isEqualTo("POST /v2/keys?a=b xx");
        assertThat(response.body()).hasSize(3_000_018);
    }

    @Test
    void grpcCalls_reachTheirHandler() throws Exception {
        InetSocketAddress server = start(EtcdVersion.V3_6);
        byte[] message = FrameClient.message(1, 0, new byte[1_000_000]).payload();
        HttpResponse<byte[]> response =
                send(HttpClient.Version.HTTP_2, uri(server, "/test/Echo"), "application/grpc", message);
        assertThat(response.body()).isEqualTo(message);
        assertThat(response.headers().firstValue("content-type")).contains("application/grpc");

        HttpResponse<byte[]> refused =
                send(HttpClient.Version.HTTP_2, uri(server, "/test/Echo"), "application/grpc-web", message);
        assertThat(refused.statusCode()).isEqualTo(415);
        assertThat(refused.headers().firstValue("grpc-status")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"V3_4, 4294967295", "V3_6, 4294967295", "V3_7, 2147483647"})
    void settingsAndErrors_areThoseOfGo(EtcdVersion release, long streams) throws Exception {
        InetSocketAddress server = start(release);
        try (FrameClient client = connect(server)) {
            client.greet();
            assertThat(client.next().settings())
                    .isEqualTo(Map.of(
                            Frame.MAX_FRAME_SIZE, 1_048_576L,
                            Frame.MAX_CONCURRENT_STREAMS, streams,
                            Frame.MAX_HEADER_LIST_SIZE, 1_048_896L,
                            Frame.INITIAL_WINDOW_SIZE, 1_048_576L));
            assertThat(client.next().number()).isEqualTo(1_048_576 - 65_535);

            client.send(FrameClient.request(1, Frame.END_STREAM, "POST", "/test/Unknown"));
            assertThat(client.answer())
                    .startsWith(":status=200 ")
                    .doesNotContain("grpc-status")
                    .doesNotEndWith(" end");
            assertThat(client.answer()).startsWith("grpc-status=12 ").endsWith(" end");
            client.send(FrameClient.call(3, "/test/Wait", "grpc-timeout=20m"));
            client.answer();
            assertThat(client.answer())
                    .isEqualTo("grpc-status=" + (release == EtcdVersion.V3_4 ? 2 : 4)
                            + " grpc-message=context deadline exceeded end");
        }
    }

    @Test
    void shutDown_endsStreamsWithoutStatus() throws Exception {
        HttpServer server =
                servers.start(EtcdVersion.V3_6, ServerConfig.named("h2-tls").withTls(authority.serverTls()));
        try (FrameClient client = connect(server.address())) {
            client.greet();
            client.send(FrameClient.call(1, "/test/Stream"), FrameClient.message(1, 0, new byte[1]));
            client.send(FrameClient.call(3, "/test/Wait"), FrameClient.message(3, 0, new byte[1]));
            await().until(() -> servers.messages() == 2);
            client.answer();
            client.answer();
            server.shutDown(Duration.ofMillis(10));

            assertThat(client.answer()).isEqualTo("goaway 0");
            assertThat(client.answer()).isEqualTo("data 0 end");
            assertThat(client.answer()).isEqualTo(":status=200 end");
            assertThat(client.isClosed()).isTrue();
        }
    }

    private FrameClient connect(InetSocketAddress server) throws Exception {
        SSLSocket socket = (SSLSocket)
                authority.clientContext().getSocketFactory().createSocket(server.getAddress(), server.getPort());
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"http/1.1", "h2"});
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        assertThat(socket.getApplicationProtocol()).isEqualTo("h2");
        return new FrameClient(socket);
    }
}
