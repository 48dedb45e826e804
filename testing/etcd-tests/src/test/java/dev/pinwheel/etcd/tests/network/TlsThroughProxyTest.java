package dev.pinwheel.etcd.tests.network;

import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.TlsOptions;
import dev.pinwheel.etcd.transport.apache.ApacheTransportFactory;
import dev.pinwheel.etcd.transport.jetty.JettyTransportFactory;
import java.util.function.UnaryOperator;
import org.apache.hc.core5.http.HttpHost;
import org.eclipse.jetty.client.HttpProxy;
import org.eclipse.jetty.client.ProxyConfiguration;
import org.eclipse.jetty.client.Socks5Proxy;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the Apache and Jetty transports support HTTPS through every kind of proxy that they support for HTTP. */
@Tag("slow")
class TlsThroughProxyTest {
    private static final String LOOPBACK = "127.0.0.1";

    enum Setup {
        APACHE_CLASSIC_HTTP_PROXY,
        APACHE_ASYNC_HTTP_PROXY,
        JETTY_HTTP_PROXY,
        JETTY_SOCKS,
        JETTY_SOCKS_HTTP2
    }

    @AutoClose
    private final Fixture fixture = new Fixture(new ApacheTransportFactory(), new Timeouts(3));

    @ParameterizedTest
    @EnumSource
    void requests_shareOneTunnel(Setup setup) throws Exception {
        RawServer server = server(setup);
        RawServer proxy = proxy(setup, server);
        Transport transport = transport(setup, proxy, options -> options);

        send(setup, transport, server).awaitBody("x");
        send(setup, transport, server).awaitBody("x");

        assertThat(proxy.accepted().availablePermits()).as("tunnels").isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource
    void certificateForAnotherName_isRefusedUnsent(Setup setup) throws Exception {
        // T1.5, T1.8
        RawServer server = server(setup);
        Transport transport = transport(setup, proxy(setup, server), options -> options.serverName("elsewhere.test"));

        TransportException failure = send(setup, transport, server).awaitFailure(Kind.TLS);

        assertThat(failure.requestNotSent()).isTrue();
        assertThat(server.requests()).isEmpty();
    }

    private RawServer server(Setup setup) {
        boolean isHttp2 = setup == Setup.JETTY_SOCKS_HTTP2;
        TlsOptions tls = fixture.certificates().server().agreeingTo(isHttp2 ? "h2" : "http/1.1");
        return fixture.closing(RawServer.tls(tls, answering(ok("x")), isHttp2));
    }

    private RawServer proxy(Setup setup, RawServer server) {
        boolean isSocks = setup == Setup.JETTY_SOCKS || setup == Setup.JETTY_SOCKS_HTTP2;
        return fixture.plain(isSocks ? Tunnels.socksTo(server) : Tunnels.httpTo(server));
    }

    private Transport transport(Setup setup, RawServer proxy, UnaryOperator<TransportConfig.Builder> options) {
        int port = proxy.uri("").getPort();
        TransportFactory factory = switch (setup) {
            case APACHE_CLASSIC_HTTP_PROXY, APACHE_ASYNC_HTTP_PROXY -> apache(new HttpHost(LOOPBACK, port));
            case JETTY_HTTP_PROXY -> jetty(new HttpProxy(LOOPBACK, port));
            case JETTY_SOCKS, JETTY_SOCKS_HTTP2 -> jetty(new Socks5Proxy(LOOPBACK, port));
        };
        TransportConfig.Builder config = TransportConfig.builder()
                .connectTimeout(fixture.timeouts().longTimeout())
                .tls(fixture.certificates().client())
                .http2(setup == Setup.JETTY_SOCKS_HTTP2 ? Http2.PRIOR_KNOWLEDGE : Http2.OFF);
        return fixture.closing(factory.create(options.apply(config).build()));
    }

    private static TransportFactory apache(HttpHost proxy) {
        return new ApacheTransportFactory()
                .customize(builder -> builder.setProxy(proxy))
                .customizeClassic(builder -> builder.setProxy(proxy));
    }

    private static TransportFactory jetty(ProxyConfiguration.Proxy proxy) {
        return new JettyTransportFactory()
                .customize(client -> client.getProxyConfiguration().addProxy(proxy));
    }

    private RecordingListener send(Setup setup, Transport transport, RawServer server) throws InterruptedException {
        HttpRequest request = put(server.uri("/"), "x");
        return setup == Setup.APACHE_CLASSIC_HTTP_PROXY
                ? fixture.executeOnCaller(transport, request)
                : fixture.execute(transport, request);
    }
}
