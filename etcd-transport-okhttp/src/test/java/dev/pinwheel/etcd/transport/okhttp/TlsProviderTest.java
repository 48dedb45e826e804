package dev.pinwheel.etcd.transport.okhttp;

import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.TlsConfig;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Script;
import dev.pinwheel.etcd.testing.ClientLog;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.security.SecureRandom;
import java.security.Security;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import okhttp3.OkHttpClient;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.jsse.provider.BouncyCastleJsseProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests HTTP/2 connection reuse with a third-party TLS provider. The server advertises the same stream limit as etcd.
 */
@Isolated
@Tag("slow")
class TlsProviderTest {
    private static final int CALLS = 15;
    private static final Script ETCD = Http2Peer.speaking(Http2Peer.STREAMS_OF_ETCD, peer -> {
        while (true) {
            int stream = peer.awaitRequest();
            peer.awaitBody(stream);
            peer.emptyResponse(stream);
        }
    });

    @AutoClose
    private final Fixture fixture = OkHttpFixtures.fixture();

    @AutoClose
    private final ClientLog log = new ClientLog();

    @AfterEach
    void removeProvider() {
        Security.removeProvider("BC");
    }

    @Test
    void otherProvider_callsShareOneConnection() throws Exception {
        // T6.4.1
        RawServer server = tlsServer();

        call(server, bouncyCastle());

        assertThat(server.accepted().availablePermits()).isOne();
        assertThat(log.lines()).isEmpty();
    }

    @Test
    void bcIsFirstAndProvidesTls_capsIdleConnectionsAndWarnsOnce() throws Exception {
        putBcFirst();
        RawServer server = tlsServer();

        call(server, bouncyCastle());
        fixture.timeouts().await(() -> server.openConnections() <= 5, "surplus connections are closed");
        call(server, bouncyCastle());

        assertThat(log.lines()).singleElement().asString().contains("WARNING", "is BC", "Use another transport");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void bcIsFirstButUnused_callsShareOneConnection(boolean isTls) throws Exception {
        putBcFirst();
        RawServer server = isTls ? tlsServer() : fixture.plain(ETCD);

        call(server, fixture.certificates().client());

        assertThat(server.accepted().availablePermits()).isOne();
        assertThat(log.lines()).isEmpty();
    }

    /**
     * Registers a fake "BC" provider with the highest priority. OkHttp is initialized first, because it detects its TLS
     * platform only once per JVM and the fake would affect other tests.
     */
    private static void putBcFirst() {
        new OkHttpClient();
        Security.insertProviderAt(
                new Provider("BC", "1", "has only the name") {
                    private static final long serialVersionUID = 1;
                },
                1);
    }

    private RawServer tlsServer() {
        return fixture.tls(fixture.certificates().server().agreeingTo("h2"), ETCD);
    }

    private TlsConfig bouncyCastle() throws GeneralSecurityException {
        X509TrustManager trust = fixture.certificates().client().trustManager();
        SSLContext context = SSLContext.getInstance("TLS", new BouncyCastleJsseProvider(new BouncyCastleProvider()));
        context.init(null, new TrustManager[] {trust}, new SecureRandom());
        return new TlsConfig(context, trust, true);
    }

    private void call(RawServer server, TlsConfig tls) throws InterruptedException {
        Transport transport = fixture.transport(
                options -> options.http2(Http2.PRIOR_KNOWLEDGE).tls(tls));
        for (int i = 0; i < CALLS; i++) {
            fixture.execute(transport, put(server.uri("/"), "x")).awaitBody("");
        }
    }
}
