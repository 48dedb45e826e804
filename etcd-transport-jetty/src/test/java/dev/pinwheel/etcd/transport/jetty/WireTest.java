package dev.pinwheel.etcd.transport.jetty;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.fixture.Requests.request;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Route;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Certificates;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.ReceivedRequest;
import dev.pinwheel.etcd.tck.server.Script;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.eclipse.jetty.io.ByteBufferPool;
import org.eclipse.jetty.io.RetainableByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests details of Jetty's request encoding and connection reuse that the TCK does not cover. */
class WireTest {

    @ParameterizedTest
    @EnumSource(names = {"OFF", "NEGOTIATE"})
    void longUri_isSent(Http2 mode) throws Exception {
        String target = "/v2/keys/a?prevValue=" + "x".repeat(12_000);
        Script echo = mode == Http2.OFF
                ? connection -> connection.write(ok(connection.readRequest().target()))
                : Http2Peer.speaking(peer -> {
                    int stream = peer.awaitRequest();
                    peer.head(stream, 0);
                    peer.data(stream, Http2Peer.END_STREAM, peer.path(stream));
                    peer.stall();
                });
        try (Fixture fixture = JettyFixtures.fixture()) {
            Certificates certificates = fixture.certificates();
            RawServer server = mode == Http2.OFF
                    ? fixture.plain(echo)
                    : fixture.tls(certificates.server().agreeingTo("h2"), echo);
            Transport transport =
                    fixture.transport(options -> options.http2(mode).tls(certificates.client()));
            fixture.execute(transport, get(server.uri(target))).awaitBody(target);
        }
    }

    /** Allocating 1 MiB of direct memory per request would force full GCs under a container's limit. */
    @ParameterizedTest
    @CsvSource({"7000, 0", "100000, 1"})
    void longUri_takesALargeBufferOnlyAbove8KibAndFromTheHeap(int length, int largeBuffers) throws Exception {
        List<RetainableByteBuffer> large = new CopyOnWriteArrayList<>();
        JettyTransportFactory factory = new JettyTransportFactory()
                .customize(client -> client.setByteBufferPool(new ByteBufferPool.Wrapper(client.getByteBufferPool()) {
                    @Override
                    public RetainableByteBuffer.Mutable acquire(int size, boolean direct) {
                        RetainableByteBuffer.Mutable buffer = super.acquire(size, direct);
                        if (size > 64 * 1024) {
                            large.add(buffer);
                        }
                        return buffer;
                    }
                }));
        try (Fixture fixture = JettyFixtures.fixture(factory)) {
            RawServer server = fixture.plain(answering(ok("")));
            Transport transport = fixture.transport(options -> options.http2(Http2.OFF));
            fixture.execute(transport, get(server.uri("/" + "x".repeat(length))))
                    .awaitBody("");
        }
        assertThat(large)
                .extracting(RetainableByteBuffer::isDirect)
                .hasSize(largeBuffers)
                .doesNotContain(true);
    }

    @Test
    void dotSegments_areSentVerbatim() throws Exception {
        // T6.2
        String target = "/v2/keys//double//a/../b/./c/%2e%2e/d?";
        try (RawServer server = RawServer.plain(answering(ok("")));
                Transport transport = JettyFixtures.transport()) {
            JettyFixtures.execute(transport, get(server.uri(target))).awaitBody();
            assertThat(server.requests())
                    .containsExactly(new ReceivedRequest(
                            "GET " + target + " HTTP/1.1", Headers.of("Host", server.authority()), ""));
        }
    }

    @Test
    void hostWithUnderscore_isSentVerbatim() throws Exception {
        // T6.2
        try (RawServer server = RawServer.plain(answering(ok("")));
                Transport transport = JettyFixtures.transport()) {
            String authority = "etcd_1.test:" + server.uri("/").getPort();
            HttpRequest request = HttpRequest.builder("GET", URI.create("http://" + authority + "/"))
                    .route(new Route(Optional.of(InetAddress.getLoopbackAddress()), 0))
                    .build();
            JettyFixtures.execute(transport, request).awaitBody();
            assertThat(server.requests())
                    .containsExactly(new ReceivedRequest("GET / HTTP/1.1", Headers.of("Host", authority), ""));
        }
    }

    /** Sends a partial unsolicited response. The TCK only sends complete ones, which Jetty safely discards. */
    @Test
    void bytesAfterAResponse_preventReuse() throws Exception {
        // T4.5
        try (RawServer server = RawServer.plain(answering(ok("x") + "HTTP/1.1 2"));
                Transport transport = JettyFixtures.transport()) {
            JettyFixtures.execute(transport, get(server.uri("/"))).awaitBody("x");
            JettyFixtures.execute(transport, get(server.uri("/"))).awaitBody("x");
            assertThat(server.accepted().availablePermits()).as("connections").isEqualTo(2);
        }
    }

    @Test
    void nothingIsAddedButHostAndLength_andCaseIsKept() throws Exception {
        // T6.3
        Headers given = Headers.of("X-A", "1", "x-a", "2");
        try (RawServer server = RawServer.plain(answering(ok("")));
                Transport transport = JettyFixtures.transport()) {
            JettyFixtures.execute(transport, request("PROPFIND", server.uri("/"), given, "abc"))
                    .awaitBody();
            assertThat(server.requests())
                    .containsExactly(new ReceivedRequest(
                            "PROPFIND / HTTP/1.1",
                            given.with("Host", server.authority()).with("Content-Length", "3"),
                            "abc"));
        }
    }
}
