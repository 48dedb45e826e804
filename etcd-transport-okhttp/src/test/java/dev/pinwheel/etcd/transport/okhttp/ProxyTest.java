package dev.pinwheel.etcd.transport.okhttp;

import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static dev.pinwheel.etcd.tck.server.Scripts.responseHead;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Script;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.util.function.Consumer;
import okhttp3.OkHttpClient;
import okhttp3.Response;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests HTTP/2 through a proxy set by a customizer. Each fake proxy also acts as the target server. */
@Tag("slow")
class ProxyTest {
    /**
     * Body data that looks like a SETTINGS frame with a huge stream limit. The transport rewrites real frames like this
     * one, but must leave body data alone.
     */
    private static final String LIKE_SETTINGS = "\0\0\6\4\0\0\0\0\0" + "\0\3\u00ff\u00ff\u00ff\u00ff";

    private static final String VALUE = LIKE_SETTINGS.repeat(1_000);

    private static final Script SERVER = Http2Peer.speaking(Http2Peer.STREAMS_OF_ETCD, peer -> {
        while (true) {
            int stream = peer.awaitRequest();
            peer.head(stream, 0);
            peer.data(stream, Http2Peer.END_STREAM, VALUE.getBytes(ISO_8859_1));
        }
    });

    @Test
    void httpProxy_thatAsksForAPassword_changesNoByte() throws Exception {
        try (RawServer proxy = RawServer.plain(connection -> {
            connection.readRequest();
            connection.write(responseHead("407 Log in", "Content-Length: " + VALUE.length()) + VALUE);
            connection.readRequest();
            connection.write(responseHead("200 Connection established", "Via: 1.1 proxy"));
            SERVER.serve(connection);
        })) {
            assertPassesValues(
                    proxy,
                    builder -> builder.proxy(at(proxy, Proxy.Type.HTTP))
                            .proxyAuthenticator((_, response) -> isPreemptive(response)
                                    ? null
                                    : response.request()
                                            .newBuilder()
                                            .header("Proxy-Authorization", "Basic dTpw")
                                            .build()));

            assertThat(proxy.requests().get(1).headers().first("Proxy-Authorization"))
                    .contains("Basic dTpw");
            assertThat(proxy.accepted().availablePermits()).isOne();
        }
    }

    @Test
    void socksProxy_changesNoByte() throws Exception {
        try (RawServer proxy = RawServer.plain(connection -> {
            acceptSocks(connection);
            SERVER.serve(connection);
        })) {
            assertPassesValues(proxy, builder -> builder.proxy(at(proxy, Proxy.Type.SOCKS)));
        }
    }

    private static void assertPassesValues(RawServer proxy, Consumer<OkHttpClient.Builder> customizer)
            throws InterruptedException {
        try (Fixture fixture = OkHttpFixtures.fixture(customizer)) {
            Transport transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
            // Transfer more than 4 MiB. A parser that mistook the proxy's "HTTP/1.1" for a frame header would skip
            // about that much data before it corrupted anything.
            for (int i = 0; i < 400; i++) {
                fixture.execute(transport, put(proxy.uri("/"), "value=1")).awaitBody(VALUE);
            }
        }
    }

    /** Whether this is the synthetic challenge that OkHttp creates before it has contacted the proxy. */
    private static boolean isPreemptive(Response response) {
        return "OkHttp-Preemptive".equals(response.header("Proxy-Authenticate"));
    }

    private static Proxy at(RawServer proxy, Proxy.Type type) {
        URI uri = proxy.uri("/");
        return new Proxy(type, new InetSocketAddress(uri.getHost(), uri.getPort()));
    }

    /** Performs the server side of a SOCKS 5 handshake, without authentication. */
    private static void acceptSocks(ServerConnection connection) throws IOException {
        connection.read(connection.read(2)[1]);
        connection.write("\5\0");
        boolean isName = connection.read(4)[3] == 3;
        connection.read((isName ? connection.readByte() : 4) + 2);
        connection.write("\5\0\0\1\0\0\0\0\0\0");
    }
}
