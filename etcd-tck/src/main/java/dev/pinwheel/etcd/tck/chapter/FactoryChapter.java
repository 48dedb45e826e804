package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static dev.pinwheel.etcd.tck.server.Scripts.silent;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.UnsupportedOptionException;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Scripts;
import java.net.Authenticator;
import java.net.CookieHandler;
import java.net.CookieManager;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.ProxySelector;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** T1: what a factory makes. */
public abstract class FactoryChapter {
    private static final Duration UNHARMED = Duration.ofMillis(100);

    @Test
    @Certifies(Rule.T1_1)
    void create_opensNoConnection(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        Transport transport = fixture.transport();
        assertEquals(0, server.accepted().availablePermits(), "connections before the first request");
        fixture.execute(transport, get(server.uri("/"))).awaitBody("x");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "connectTimeout",
                "connectionIdleTimeout",
                "maxConnectionsPerEndpoint",
                "http2",
                "tls",
                "timeouts of zero"
            })
    @Certifies(Rule.T1_2)
    void option_isHonouredOrRefusedByName(String option, Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        Transport transport;
        try {
            transport = fixture.transportOrRefusal(options -> set(option, options, fixture));
        } catch (UnsupportedOptionException refused) {
            assertTrue(
                    option.equals("timeouts of zero") || option.equals(refused.option()),
                    "names another option: " + refused);
            return;
        }
        fixture.execute(transport, get(server.uri("/"))).awaitBody("x");
    }

    private static TransportConfig.Builder set(String option, TransportConfig.Builder options, Fixture fixture) {
        return switch (option) {
            case "connectTimeout" -> options.connectTimeout(Duration.ofMillis(31_500));
            case "connectionIdleTimeout" -> options.connectionIdleTimeout(Duration.ofSeconds(7));
            case "maxConnectionsPerEndpoint" -> options.maxConnectionsPerEndpoint(3);
            case "http2" -> options.http2(Http2.NEGOTIATE);
            case "tls" -> options.tls(fixture.certificates().client());
            default -> options.connectTimeout(Duration.ZERO).connectionIdleTimeout(Duration.ZERO);
        };
    }

    @Test
    @Certifies(Rule.T1_2)
    void http2_isRefusedUnlessDeclared(Fixture fixture) {
        boolean declared = fixture.factory().capabilities().contains(Capability.HTTP2);
        boolean refused = false;
        try {
            fixture.transportOrRefusal(options -> options.http2(Http2.NEGOTIATE));
        } catch (UnsupportedOptionException refusal) {
            refused = true;
        }
        assertEquals(!declared, refused, "HTTP2 declared: " + declared + ", option http2 refused: " + refused);
    }

    @Test
    @Certifies(Rule.T1_3)
    void closeOfOneTransport_leavesOthersAlone(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        Transport survivor = fixture.transport();
        Transport closed = fixture.transport();
        fixture.execute(survivor, get(server.uri("/"))).awaitBody();
        fixture.execute(closed, get(server.uri("/"))).awaitBody();
        RecordingListener open =
                fixture.execute(survivor, get(fixture.plain(silent()).uri("/")));
        closed.close();
        assertTrue(!open.endsWithin(UNHARMED), "an exchange of the other transport has ended");
        fixture.execute(survivor, get(server.uri("/"))).awaitBody("x");
        fixture.get(server).awaitBody("x");
    }

    @Test
    @Certifies(Rule.T1_3)
    void twoTransports_haveSeparateConnections(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        fixture.get(server).awaitBody();
        fixture.get(server).awaitBody();
        assertEquals(2, server.accepted().availablePermits(), "connections of two transports");
    }

    @Test
    @Certifies(Rule.T1_4)
    void systemProxy_isNotUsed(Fixture fixture) throws Exception {
        ProxySelector before = ProxySelector.getDefault();
        RawServer proxy = fixture.plain(answering(ok("proxy")));
        RawServer server = fixture.plain(answering(ok("server")));
        try {
            System.setProperty("http.proxyHost", "127.0.0.1");
            System.setProperty("http.proxyPort", String.valueOf(proxy.uri("/").getPort()));
            System.setProperty("http.nonProxyHosts", "");
            ProxySelector.setDefault(ProxySelector.of(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), proxy.uri("/").getPort())));
            fixture.get(server).awaitBody("server");
        } finally {
            List.of("http.proxyHost", "http.proxyPort", "http.nonProxyHosts").forEach(System::clearProperty);
            ProxySelector.setDefault(before);
        }
    }

    @Test
    @Certifies(Rule.T1_4)
    void cookiesAndCredentialsOfJvm_areNotUsed(Fixture fixture) throws Exception {
        CookieHandler before = CookieHandler.getDefault();
        RawServer server = fixture.plain(answering(Scripts.responseHead(
                "401 Unauthorized", "Set-Cookie: a=b", "WWW-Authenticate: Basic realm=\"x\"", "Content-Length: 0")));
        try {
            CookieHandler.setDefault(new CookieManager());
            Authenticator.setDefault(new Authenticator() {
                @Override
                protected PasswordAuthentication getPasswordAuthentication() {
                    return new PasswordAuthentication("user", "secret".toCharArray());
                }
            });
            Transport transport = fixture.transport();
            for (int i = 0; i < 2; i++) {
                RecordingListener listener = fixture.execute(transport, get(server.uri("/")));
                listener.awaitBody();
                assertEquals(401, listener.awaitHead().status());
            }
        } finally {
            CookieHandler.setDefault(before);
            Authenticator.setDefault(null);
        }
        assertTrue(
                server.requests().stream()
                        .allMatch(request -> request.headers().first("Cookie").isEmpty()
                                && request.headers().first("Authorization").isEmpty()),
                () -> "a cookie or credentials were sent: " + server.requests());
    }
}
