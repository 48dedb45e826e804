package dev.pinwheel.etcd.tests.network;

import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.ReceivedRequest;
import dev.pinwheel.etcd.tck.server.Script;
import dev.pinwheel.etcd.tck.server.TlsOptions;
import dev.pinwheel.etcd.transport.apache.ApacheTransportFactory;
import java.net.URI;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A request can be withdrawn while its proxy tunnel is being set up, but not once a proxy or server has seen it. */
@Tag("slow")
class WithdrawThroughProxyTest {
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
    void withdraw_whileTunnelIsPending_neverSendsRequest(ProxySetup setup) throws Exception {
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
    void withdraw_afterRequestPassedTunnel_hasNoEffect(ProxySetup setup) throws Exception {
        RawServer server = server(setup, answeringLater);
        Transport transport = transport(setup, fixture.plain(tunnel(setup, server)));

        assertTooLate(send(setup, transport, server.uri("/")), server);
    }

    @ParameterizedTest
    @EnumSource(names = {"APACHE", "APACHE_ON_CALLER", "JETTY", "OKHTTP", "OKHTTP_ON_CALLER"})
    void withdraw_whileProxyHoldsPlaintextRequest_hasNoEffect(ProxySetup setup) throws Exception {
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

    private RawServer server(ProxySetup setup, Script script) {
        TlsOptions tls = fixture.certificates().server().agreeingTo(setup.uses("HTTP2") ? "h2" : "http/1.1");
        return fixture.closing(RawServer.tls(tls, script, setup.uses("HTTP2")));
    }

    private static Script tunnel(ProxySetup setup, RawServer server) {
        return setup.uses("SOCKS") ? Tunnels.socksTo(server) : Tunnels.httpTo(server);
    }

    private Transport transport(ProxySetup setup, RawServer proxy) {
        TransportConfig config = TransportConfig.builder()
                .connectTimeout(fixture.timeouts().longTimeout())
                .tls(fixture.certificates().client())
                .http2(setup.uses("HTTP2") ? Http2.PRIOR_KNOWLEDGE : Http2.OFF)
                .build();
        return fixture.closing(setup.factory(proxy.uri("").getPort()).create(config));
    }

    private RecordingListener send(ProxySetup setup, Transport transport, URI uri) throws InterruptedException {
        return setup.uses("ON_CALLER")
                ? fixture.executeOnCaller(transport, put(uri, "x"))
                : fixture.execute(transport, put(uri, "x"));
    }
}
