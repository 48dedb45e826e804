package dev.pinwheel.etcd.transport.apache;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static dev.pinwheel.etcd.tck.server.Scripts.responseHead;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.net.Authenticator;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.ProxySelector;
import java.net.URI;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.hc.client5.http.config.RequestConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests that HttpClient uses the JVM's default proxy and credentials only if a customizer enables them (T1.4). */
@Isolated("changes the JVM's proxy and credentials")
class JvmSettingsTest {
    private static final ApacheTransportFactory PLAIN = new ApacheTransportFactory();

    @AutoClose
    private final Fixture fixture = ApacheFixtures.fixture(PLAIN);

    private final ProxySelector selector = ProxySelector.getDefault();
    private final Authenticator authenticator = Authenticator.getDefault();

    @AfterEach
    void restoreSettings() {
        ProxySelector.setDefault(selector);
        Authenticator.setDefault(authenticator);
    }

    @Test
    @SuppressWarnings("deprecation") // Since HttpClient 5.7, useSystemProperties does nothing.
    void proxyOfJvm_isUsedOnlyOnRequest() throws Exception {
        RawServer server = fixture.plain(answering(ok("server")));
        URI proxy = fixture.plain(answering(ok("proxy"))).uri("/");
        ProxySelector.setDefault(ProxySelector.of(new InetSocketAddress(proxy.getHost(), proxy.getPort())));

        assertBothClientsGet("server", server, PLAIN);
        assertBothClientsGet(
                "proxy",
                server,
                PLAIN.customize(builder -> builder.setProxySelector(ProxySelector.getDefault()))
                        .customizeClassic(builder -> builder.setProxySelector(ProxySelector.getDefault())));
        assertBothClientsGet(
                HttpClientVersion.usesJvmSettingsByDefault() ? "server" : "proxy",
                server,
                PLAIN.customize(builder -> builder.useSystemProperties())
                        .customizeClassic(builder -> builder.useSystemProperties()));
    }

    @Test
    void defaultRequestConfig_asksJvmForNoCredentials() throws Exception {
        RawServer server = fixture.plain(
                answering(responseHead("401 Who", "WWW-Authenticate: Basic realm=\"r\"", "Content-Length: 1") + "x"));
        AtomicBoolean isAsked = new AtomicBoolean();
        Authenticator.setDefault(new Authenticator() {
            @Override
            protected PasswordAuthentication getPasswordAuthentication() {
                isAsked.set(true);
                return new PasswordAuthentication("user", "password".toCharArray());
            }
        });

        assertBothClientsGet(
                "x",
                server,
                PLAIN.customize(builder -> builder.setDefaultRequestConfig(RequestConfig.DEFAULT))
                        .customizeClassic(builder -> builder.setDefaultRequestConfig(RequestConfig.DEFAULT)));

        assertThat(isAsked).isFalse();
    }

    private void assertBothClientsGet(String body, RawServer server, ApacheTransportFactory factory)
            throws InterruptedException {
        Transport transport = fixture.closing(ApacheFixtures.transport(factory, options -> options));
        fixture.execute(transport, get(server.uri("/"))).awaitBody(body);
        fixture.executeOnCaller(transport, get(server.uri("/"))).awaitBody(body);
    }
}
