package dev.pinwheel.etcd.transport.jetty;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.LogSearch;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Signal;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Scripts;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.client.AbstractConnectionPool;
import org.eclipse.jetty.client.ConnectionPool;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.Response;
import org.eclipse.jetty.client.transport.HttpRequest;
import org.eclipse.jetty.util.Promise;
import org.eclipse.jetty.util.SocketAddressResolver;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the factory, and behavior that can only be checked with access to Jetty's {@code HttpClient}. */
class JettyTransportTest {
    private static final TransportConfig DEFAULTS = JettyFixtures.config().build();

    @Test
    void serviceLoader_findsFactory() {
        assertThat(ServiceLoader.load(TransportFactory.class))
                .singleElement()
                .isInstanceOf(JettyTransportFactory.class)
                .extracting(TransportFactory::name, TransportFactory::capabilities)
                .containsExactly(
                        "jetty", Set.of(Capability.ROUTES, Capability.SERVER_NAME, Capability.HTTP2, Capability.GRPC));
    }

    @Test
    @SuppressWarnings("NullAway") // The test passes null.
    void customize_runsInOrder_andReturnsANewFactory() {
        List<String> seen = new ArrayList<>();
        JettyTransportFactory plain = new JettyTransportFactory();
        JettyTransportFactory custom = plain.customize(client -> seen.add("first " + client.isStarted()))
                .customize(client -> seen.add("second " + client.isFollowRedirects()));
        plain.create(DEFAULTS).close();
        assertThat(seen).isEmpty();
        custom.create(DEFAULTS).close();
        assertThat(seen).containsExactly("first false", "second false");
        assertThatNullPointerException().isThrownBy(() -> plain.customize(null));
    }

    @Test
    void create_onAnInterruptedThread_works() {
        // T1.1
        Thread.currentThread().interrupt();
        new JettyTransportFactory().create(DEFAULTS).close();
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void http2Connection_isReplacedBeforeItsStreamIdsEnd() {
        // T8.5
        List<HttpClient> clients = new ArrayList<>();
        TransportConfig config =
                TransportConfig.builder().http2(Http2.PRIOR_KNOWLEDGE).build();
        Transport transport =
                new JettyTransportFactory().customize(clients::add).create(config);
        HttpClient client = clients.get(0);
        ConnectionPool pool = client.resolveDestination(client.newRequest("http://etcd.test:2379"))
                .getConnectionPool();
        transport.close();
        assertThat(((AbstractConnectionPool) pool).getMaxUsage()).isBetween(1, 1 << 30);
    }

    @Test
    void openResponse_keepsNoHeadersInJetty() throws Exception {
        // W10
        CompletableFuture<HttpRequest> sent = new CompletableFuture<>();
        JettyTransportFactory factory = new JettyTransportFactory()
                .customize(client ->
                        client.getRequestListeners().addBeginListener(request -> sent.complete((HttpRequest) request)));
        try (Fixture fixture = JettyFixtures.fixture(factory)) {
            RawServer server = fixture.plain(Scripts.answeringAndStalling(
                    Scripts.responseHead("200 OK", "X-Etcd-Index: 1", "Transfer-Encoding: chunked")));

            fixture.get(server).awaitHead();

            Response response =
                    sent.join().getConversation().getExchanges().getLast().getResponse();
            assertThat(response.getHeaders().getFieldNamesCollection()).containsExactly("Transfer-Encoding");
        }
    }

    @Test
    void slowLookup_doesNotBlockExecute_andCanBeCancelled() throws Exception {
        cancelLookup(JettyFixtures.LONG_TIMEOUT);
    }

    @Test
    @Tag("real-time")
    void cancelDuringLookup_takesEffectSoon() throws Exception {
        cancelLookup(Duration.ofSeconds(2));
    }

    private static void cancelLookup(Duration limit) throws Exception {
        // T2.2
        CountDownLatch neverResolves = new CountDownLatch(1);
        Semaphore asked = new Semaphore(0);
        JettyTransportFactory factory = new JettyTransportFactory()
                .customize(
                        client -> client.setSocketAddressResolver(new HangingResolver(client, asked, neverResolves)));
        try (Transport transport = factory.create(DEFAULTS)) {
            RecordingListener listener = JettyFixtures.execute(transport, get(URI.create("http://hangs.test/")));
            Timeouts.DEFAULT.await(asked, "the name is looked up");
            assertThat(listener.isEnded()).isFalse();
            listener.cancel();
            assertThat(listener.endsWithin(limit)).isTrue();
            assertThat(listener.awaitFailure().kind()).isEqualTo(Kind.CANCELLED);
            assertThat(listener.awaitFailure().requestNotSent()).isTrue();
            neverResolves.countDown();
        }
    }

    private record HangingResolver(HttpClient client, Semaphore asked, CountDownLatch until)
            implements SocketAddressResolver {
        @Override
        public void resolve(
                String host, int port, Map<String, Object> context, Promise<List<InetSocketAddress>> promise) {
            client.getExecutor().execute(() -> {
                asked.release();
                try {
                    until.await();
                } catch (InterruptedException stopped) {
                    Thread.currentThread().interrupt();
                }
            });
        }
    }

    /** Jetty starts the socket's idle timer before it creates the TLS engine, so a slow TLS setup could time out. */
    @Test
    void idleTimeout_sparesConnectionsBeingOpened() throws Exception {
        // T6.5
        Duration idleTimeout = Duration.ofMillis(20);
        JettyTransportFactory factory = new JettyTransportFactory()
                .customize(client -> ((NegotiatingTransport) client.getHttpClientTransport())
                        .getClientConnector()
                        .setSslContextFactory(new SlowTls(idleTimeout.multipliedBy(5))));
        try (Fixture fixture = JettyFixtures.fixture(factory)) {
            RawServer server = fixture.tls(fixture.certificates().server(), answering(ok("x")));
            Transport transport = fixture.transport(options -> options.connectionIdleTimeout(idleTimeout));
            assertThat(fixture.execute(transport, get(server.uri("/"))).awaitBody())
                    .isEqualTo("x");
        }
    }

    /**
     * Cancels while Jetty is creating the TLS engine. At that point TCP is connected, but the connection isn't set up.
     */
    @Test
    void cancelWhileConnectionIsOpened_closesItWithoutWarning() throws Exception {
        // T4.3
        Semaphore connected = new Semaphore(0);
        Semaphore cancelled = new Semaphore(0);
        JettyTransportFactory factory = new JettyTransportFactory()
                .customize(client -> ((NegotiatingTransport) client.getHttpClientTransport())
                        .getClientConnector()
                        .setSslContextFactory(new SslContextFactory.Client(true) {
                            @Override
                            public SSLEngine newSSLEngine(String host, int port) {
                                connected.release();
                                cancelled.acquireUninterruptibly();
                                return super.newSSLEngine(host, port);
                            }
                        }));
        try (Fixture fixture = JettyFixtures.fixture(factory);
                LogSearch warnings = LogSearch.forTexts("Could not create EndPoint")) {
            RawServer server = fixture.tls(fixture.certificates().server(), answering(ok("x")));
            Transport transport = fixture.transport();
            RecordingListener listener = fixture.execute(transport, get(server.uri("/")));
            fixture.timeouts().await(connected, "the server has accepted the connection");

            listener.cancel();
            listener.awaitFailure(Kind.CANCELLED);
            cancelled.release(2);

            fixture.timeouts().await(() -> server.openConnections() == 0, "the connection is closed");
            // Make another call, to give Jetty time to log any warning.
            fixture.execute(transport, get(server.uri("/"))).awaitBody("x");
            assertThat(warnings.found()).isEmpty();
        }
    }

    private static final class SlowTls extends SslContextFactory.Client {
        private final Duration delay;

        SlowTls(Duration delay) {
            super(true); // Trusts every server.
            this.delay = delay;
        }

        @Override
        public SSLEngine newSSLEngine(String host, int port) {
            LockSupport.parkNanos(delay.toNanos());
            return super.newSSLEngine(host, port);
        }
    }

    @Test
    @Tag("real-time")
    void closeInsideCallback_returnsSoon() throws Exception {
        // T4.6
        try (RawServer server = RawServer.plain(answering(ok("x")))) {
            Transport transport = JettyFixtures.transport();
            Duration[] took = new Duration[1];
            RecordingListener listener = RecordingListener.unlimited().on(Signal.HEADERS, () -> {
                long started = System.nanoTime();
                transport.close();
                took[0] = Duration.ofNanos(System.nanoTime() - started);
            });
            JettyFixtures.execute(transport, get(server.uri("/")), listener);
            assertThat(listener.awaitFailure().kind()).isEqualTo(Kind.CLOSED);
            assertThat(took[0]).isLessThan(Duration.ofSeconds(1));
            Timeouts.DEFAULT.awaitSoon(server.ended(), "the server sees the end");
        }
    }
}
