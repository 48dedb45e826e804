package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectCount;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectEqual;
import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static dev.pinwheel.etcd.tck.server.Scripts.silent;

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

/** T1: creating transports, their options, and their independence from each other and from JVM-wide settings. */
public abstract class FactoryChapter {
    private static final Duration UNHARMED = Duration.ofMillis(100);

    @Test
    @Certifies(Rule.T1_1)
    void create_opensNoConnection(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        Transport transport = fixture.transport();
        expectCount(0, server.accepted().availablePermits(), "connections opened before the first request");
        fixture.execute(transport, get(server.uri("/")))
                .as("a new transport's first request")
                .awaitBody("x");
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
        if (!fixture.isOverHttp2()) {
            fixture.declareProtocol(Http2.OFF); // Without TLS, even NEGOTIATE means HTTP/1.1.
        }
        RawServer server = fixture.plain(answering(ok("x")));
        Transport transport;
        try {
            transport = fixture.transportOrRefusal(options -> set(option, options, fixture));
        } catch (UnsupportedOptionException refused) {
            expect(
                    option.equals("timeouts of zero") || option.equals(refused.option()),
                    "expected the UnsupportedOptionException to name the option " + option + ", but got " + refused);
            return;
        }
        fixture.execute(transport, get(server.uri("/")))
                .as("a request on a transport that accepted the option under test (" + option + ")")
                .awaitBody("x");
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
        expect(
                declared != refused,
                declared
                        ? "expected a factory that declares HTTP2 to accept Http2.NEGOTIATE, but it rejected it"
                        : "expected a factory that does not declare HTTP2 to reject Http2.NEGOTIATE,"
                                + " but it accepted it");
    }

    @Test
    @Certifies(Rule.T1_3)
    void closeOfOneTransport_leavesOthersAlone(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        Transport survivor = fixture.transport();
        Transport closed = fixture.transport();
        fixture.execute(survivor, get(server.uri("/")))
                .as("a new transport's first request")
                .awaitBody();
        fixture.execute(closed, get(server.uri("/")))
                .as("a new transport's first request")
                .awaitBody();
        RecordingListener open =
                fixture.execute(survivor, get(fixture.plain(silent()).uri("/")));
        closed.close();
        expect(
                !open.endsWithin(UNHARMED),
                "expected closing one transport not to affect another, but the other transport's exchange ended");
        fixture.execute(survivor, get(server.uri("/")))
                .as("a request after a different transport was closed")
                .awaitBody("x");
        fixture.get(server)
                .as("a request on a transport that was created after another was closed")
                .awaitBody("x");
    }

    @Test
    @Certifies(Rule.T1_3)
    void twoTransports_haveSeparateConnections(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        fixture.get(server).as("a new transport's first request").awaitBody();
        fixture.get(server).as("a second transport's first request").awaitBody();
        expectCount(
                2, server.accepted().availablePermits(), "connections opened by two transports with one request each");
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
            fixture.get(server)
                    .as("a request that must bypass the JVM-wide proxy")
                    .awaitBody("server");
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
                listener.as("a 401 response while a JVM-wide Authenticator is set")
                        .awaitBody();
                expectEqual(401, listener.awaitHead().status(), "the response status");
            }
        } finally {
            CookieHandler.setDefault(before);
            Authenticator.setDefault(null);
        }
        expect(
                server.requests().stream()
                        .allMatch(request -> request.headers().first("Cookie").isEmpty()
                                && request.headers().first("Authorization").isEmpty()),
                "expected no Cookie or Authorization header from the JVM-wide handlers," + " but the server received "
                        + server.requests());
    }
}
