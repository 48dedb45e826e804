package dev.pinwheel.etcd.tests.network;

import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.ReceivedRequest;
import dev.pinwheel.etcd.tck.server.Script;
import dev.pinwheel.etcd.tck.server.TlsOptions;
import dev.pinwheel.etcd.transport.apache.ApacheTransportFactory;
import dev.pinwheel.etcd.transport.jetty.JettyTransportFactory;
import dev.pinwheel.etcd.transport.okhttp.OkHttpTransportFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.util.concurrent.CountDownLatch;
import org.apache.hc.core5.http.HttpHost;
import org.eclipse.jetty.client.HttpProxy;
import org.eclipse.jetty.client.ProxyConfiguration;
import org.eclipse.jetty.client.Socks5Proxy;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A request can be withdrawn while its proxy tunnel is being set up, but not once a proxy or server has seen it. */
@Tag("slow")
class WithdrawThroughProxyTest {
    private static final String LOOPBACK = "127.0.0.1";

    private enum Setup {
        APACHE,
        APACHE_ON_CALLER,
        JETTY,
        JETTY_SOCKS,
        JETTY_SOCKS_HTTP2,
        OKHTTP,
        OKHTTP_ON_CALLER,
        OKHTTP_HTTP2,
        OKHTTP_SOCKS_HTTP2_ON_CALLER;

        boolean uses(String feature) {
            return name().contains(feature);
        }
    }

    @AutoClose
    private final Fixture fixture = new Fixture(new ApacheTransportFactory(), new Timeouts(3));

    private final CountDownLatch mayProceed = new CountDownLatch(1);

    private final Script answeringLater = connection -> {
        connection.readRequest();
        mayProceed.await();
        connection.write(ok("x"));
        connection.stall();
    };

    @ParameterizedTest
    @EnumSource
    void withdraw_whileTunnelIsPending_neverSendsRequest(Setup setup) throws Exception {
        RawServer server = server(setup, answering(ok("x")));
        RawServer proxy = fixture.plain(connection -> {
            mayProceed.await();
            tunnel(setup, server).serve(connection);
        });
        Transport transport = transport(setup, proxy);
        RecordingListener write = send(setup, transport, server.uri("/withdrawn"));
        fixture.timeouts().await(proxy.accepted(), "the proxy has a connection");

        assertThat(write.exchange().withdraw()).isTrue();

        // Cancel last, so that only the withdrawal keeps the request out of the tunnel.
        mayProceed.countDown();
        send(setup, transport, server.uri("/next")).awaitBody("x");
        write.cancel();
        assertThat(write.awaitFailure().requestNotSent()).isTrue();
        assertThat(server.requests()).extracting(ReceivedRequest::target).containsExactly("/next");
    }

    @ParameterizedTest
    @EnumSource
    void withdraw_afterRequestPassedTunnel_hasNoEffect(Setup setup) throws Exception {
        RawServer server = server(setup, answeringLater);
        Transport transport = transport(setup, fixture.plain(tunnel(setup, server)));

        assertTooLate(send(setup, transport, server.uri("/")), server);
    }

    @ParameterizedTest
    @EnumSource(names = {"APACHE", "APACHE_ON_CALLER", "JETTY", "OKHTTP", "OKHTTP_ON_CALLER"})
    void withdraw_whileProxyHoldsPlaintextRequest_hasNoEffect(Setup setup) throws Exception {
        RawServer proxy = fixture.plain(answeringLater);

        assertTooLate(send(setup, transport(setup, proxy), fixture.refusingUri("http")), proxy);
    }

    private void assertTooLate(RecordingListener write, RawServer receiver) throws InterruptedException {
        fixture.timeouts().await(() -> !receiver.requests().isEmpty(), "the request has arrived");

        assertThat(write.exchange().withdraw()).isFalse();

        mayProceed.countDown();
        write.awaitBody("x");
        assertThat(receiver.requests()).hasSize(1);
    }

    private RawServer server(Setup setup, Script script) {
        TlsOptions tls = fixture.certificates().server().agreeingTo(setup.uses("HTTP2") ? "h2" : "http/1.1");
        return fixture.closing(RawServer.tls(tls, script, setup.uses("HTTP2")));
    }

    private static Script tunnel(Setup setup, RawServer server) {
        return setup.uses("SOCKS") ? Tunnels.socksTo(server) : Tunnels.httpTo(server);
    }

    private Transport transport(Setup setup, RawServer proxy) {
        TransportConfig config = TransportConfig.builder()
                .connectTimeout(fixture.timeouts().longTimeout())
                .tls(fixture.certificates().client())
                .http2(setup.uses("HTTP2") ? Http2.PRIOR_KNOWLEDGE : Http2.OFF)
                .build();
        return fixture.closing(factory(setup, proxy.uri("").getPort()).create(config));
    }

    private static TransportFactory factory(Setup setup, int port) {
        if (setup.uses("APACHE")) {
            HttpHost proxy = new HttpHost(LOOPBACK, port);
            return new ApacheTransportFactory()
                    .customize(builder -> builder.setProxy(proxy))
                    .customizeClassic(builder -> builder.setProxy(proxy));
        }
        if (setup.uses("JETTY")) {
            ProxyConfiguration.Proxy proxy =
                    setup.uses("SOCKS") ? new Socks5Proxy(LOOPBACK, port) : new HttpProxy(LOOPBACK, port);
            return new JettyTransportFactory()
                    .customize(client -> client.getProxyConfiguration().addProxy(proxy));
        }
        Proxy.Type type = setup.uses("SOCKS") ? Proxy.Type.SOCKS : Proxy.Type.HTTP;
        Proxy proxy = new Proxy(type, new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return new OkHttpTransportFactory().customize(builder -> builder.proxy(proxy));
    }

    private RecordingListener send(Setup setup, Transport transport, URI uri) throws InterruptedException {
        return setup.uses("ON_CALLER")
                ? fixture.executeOnCaller(transport, put(uri, "x"))
                : fixture.execute(transport, put(uri, "x"));
    }
}
