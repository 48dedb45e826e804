package dev.pinwheel.etcd.transport.okhttp;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Certificates;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import javax.net.ssl.SSLHandshakeException;
import okhttp3.Call;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests connection setup, from the DNS lookup through the TLS handshake (T2.2, T4.3, T4.6, T5.2). */
class ConnectTest {

    private static URI https(RawServer plain) {
        return URI.create(plain.uri("/").toString().replace("http:", "https:"));
    }

    @Test
    void slowLookup_doesNotBlockExecute_andCanBeCancelled() throws Exception {
        cancelLookup(OkHttpFixtures.LONG_TIMEOUT);
    }

    @Test
    @Tag("real-time")
    void cancelDuringLookup_takesEffectSoon() throws Exception {
        cancelLookup(Timeouts.DEFAULT.shortTimeout());
    }

    private static void cancelLookup(Duration limit) throws Exception {
        // T4.3
        CountDownLatch never = new CountDownLatch(1);
        Semaphore asked = new Semaphore(0);
        try (Fixture fixture = OkHttpFixtures.fixture(builder -> builder.dns(host -> {
            asked.release();
            try {
                never.await();
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
            throw new UnknownHostException(host);
        }))) {
            RecordingListener listener = fixture.execute(fixture.transport(), get(URI.create("http://hangs.test/")));
            fixture.timeouts().await(asked, "the resolver is asked");
            listener.cancel();
            assertThat(listener.endsWithin(limit)).isTrue();
            assertThat(listener.awaitFailure().kind()).isEqualTo(Kind.CANCELLED);
            assertThat(listener.awaitFailure().requestNotSent()).isTrue();
            never.countDown();
        }
    }

    @Test
    void resolverThrows_failsWithConnectFailed() throws Exception {
        // T5.2
        try (Fixture fixture = OkHttpFixtures.fixture(builder -> builder.dns(_ -> {
            throw new IllegalStateException("no resolver today");
        }))) {
            TransportException failure = fixture.execute(fixture.transport(), get(URI.create("http://any.test/")))
                    .awaitFailure();
            assertThat(failure.kind()).isEqualTo(Kind.CONNECT_FAILED);
            assertThat(failure).hasRootCauseMessage("no resolver today");
        }
    }

    @Test
    void deadAddress_nextOneIsTried() throws Exception {
        assumeLoopback("127.0.0.2");
        InetAddress dead = InetAddress.getByAddress("two.test", new byte[] {127, 0, 0, 2});
        InetAddress alive = InetAddress.getByAddress("two.test", new byte[] {127, 0, 0, 1});
        try (Fixture fixture = OkHttpFixtures.fixture(builder -> builder.dns(_ -> List.of(dead, alive)))) {
            RawServer server = fixture.plain(answering(ok("x")));
            URI uri = URI.create("http://two.test:" + server.uri("/").getPort() + "/");
            assertThat(fixture.execute(fixture.transport(), get(uri)).awaitBody())
                    .isEqualTo("x");
        }
    }

    @Test
    void proxy_firstAddressRefuses_nextOneIsUsed() throws Exception {
        assumeLoopback("127.0.0.2");
        try (Fixture servers = OkHttpFixtures.fixture()) {
            assertSecondAddressOfProxyIsUsed(
                    servers.plain(answering(ok("x"))).uri("/").getPort());
        }
    }

    /** Only Linux drops connection attempts that do not fit in the accept queue. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void proxy_firstAddressIsSilent_nextOneIsUsed() throws Exception {
        try (Fixture servers = OkHttpFixtures.fixture()) {
            int port = servers.plain(answering(ok("x"))).uri("/").getPort();
            ServerSocket full = servers.closing(new ServerSocket(port, 1, InetAddress.getByName("127.0.0.2")));
            for (int i = 0; i < 4; i++) {
                SocketChannel filler = servers.closing(SocketChannel.open());
                filler.configureBlocking(false);
                filler.connect(full.getLocalSocketAddress());
            }

            assertSecondAddressOfProxyIsUsed(port);
        }
    }

    private static void assertSecondAddressOfProxyIsUsed(int port) throws Exception {
        List<InetAddress> addresses = List.of(InetAddress.getByName("127.0.0.2"), InetAddress.getLoopbackAddress());
        Proxy proxy = new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved("proxy.test", port));
        try (Fixture fixture =
                OkHttpFixtures.fixture(builder -> builder.dns(_ -> addresses).proxy(proxy))) {
            Transport transport = fixture.transport(options -> options.connectTimeout(Duration.ofSeconds(5)));

            assertThat(fixture.execute(transport, get(URI.create("http://etcd.test/")))
                            .awaitBody())
                    .isEqualTo("x");
        }
    }

    @Test
    void untrustedServer_afterARefusingAddress_failsWithTls() throws Exception {
        assumeLoopback("127.0.0.2");
        List<InetAddress> addresses = List.of(InetAddress.getByName("127.0.0.2"), InetAddress.getLoopbackAddress());
        try (Fixture fixture = OkHttpFixtures.fixture(builder -> builder.dns(_ -> addresses))) {
            RawServer server = fixture.tls(Certificates.ofAnotherAuthority().server(), answering(ok("x")));
            URI uri = URI.create("https://two.test:" + server.uri("/").getPort() + "/");

            TransportException failure =
                    fixture.execute(fixture.tlsTransport(), get(uri)).awaitFailure();

            assertThat(failure.kind()).isEqualTo(Kind.TLS);
            assertThat(failure).hasCauseInstanceOf(SSLHandshakeException.class);
            assertThat(failure.requestNotSent()).isTrue();
        }
    }

    @Test
    void lookup_afterAFailedConnect_beginsWithTheNextAddress() throws Exception {
        List<InetAddress> addresses = List.of(
                InetAddress.getByAddress(new byte[] {10, 0, 0, 1}), InetAddress.getByAddress(new byte[] {10, 0, 0, 2}));
        Call call = callWith(new ExchangeProgress(Duration.ZERO, Executors.newScheduledThreadPool(0), null));
        CancellableDns dns = new CancellableDns(_ -> addresses, Runnable::run);
        dns.dnsStart(call, "two.test");
        assertThat(dns.lookup("two.test")).isEqualTo(addresses);
        for (int failed = 0; failed < 2; failed++) {
            InetSocketAddress address = new InetSocketAddress(addresses.get(failed), 1);
            dns.connectFailed(call, address, Proxy.NO_PROXY, null, new IOException());
            dns.dnsStart(call, "two.test");
            assertThat(dns.lookup("two.test")).containsExactly(addresses.get(1 - failed), addresses.get(failed));
        }
    }

    /** If OkHttp's own timeout expires before the timer's task runs, OkHttp starts on the next address. */
    @Test
    void addressThatIsCutOffAtOnce_isNotAvoided() throws Exception {
        List<InetAddress> addresses = List.of(InetAddress.getLoopbackAddress(), InetAddress.getByName("127.0.0.2"));
        CancellableDns dns = new CancellableDns(_ -> addresses, Runnable::run);
        ScheduledThreadPoolExecutor stalled = new ScheduledThreadPoolExecutor(1, _ -> null);
        ExchangeProgress progress = new ExchangeProgress(Duration.ofMillis(1), stalled, null);
        Call call = callWith(progress);
        InetSocketAddress first = new InetSocketAddress(addresses.get(0), 1);
        InetSocketAddress second = new InetSocketAddress(addresses.get(1), 1);
        progress.connectStart(call, first, Proxy.NO_PROXY);
        Runnable timeout = stalled.getQueue().take(); // Returns once the task is due.
        dns.connectFailed(call, first, Proxy.NO_PROXY, null, new SocketTimeoutException());

        progress.connectStart(call, second, Proxy.NO_PROXY);
        timeout.run();
        dns.connectFailed(call, second, Proxy.NO_PROXY, null, new IOException("cancelled"));

        dns.dnsStart(callWith(new ExchangeProgress(Duration.ZERO, stalled, null)), "two.test");
        assertThat(dns.lookup("two.test")).startsWith(second.getAddress());
    }

    private static Call callWith(ExchangeProgress progress) {
        return new OkHttpClient()
                .newCall(new Request.Builder()
                        .url("http://two.test/")
                        .tag(ExchangeProgress.class, progress)
                        .build());
    }

    @Test
    @Tag("real-time")
    void connectTimeout_coversTheHandshake() throws Exception {
        // T5.2
        try (Fixture fixture = OkHttpFixtures.fixture()) {
            RawServer server = fixture.plain(connection -> connection.stall());
            Transport transport = fixture.transport(
                    options -> options.tls(fixture.certificates().client()).connectTimeout(Duration.ofMillis(300)));
            long started = System.nanoTime();
            TransportException failure =
                    fixture.execute(transport, get(https(server))).awaitFailure();
            assertThat(failure.kind()).as(failure.toString()).isEqualTo(Kind.CONNECT_TIMEOUT);
            assertThat(failure.requestNotSent()).isTrue();
            assertThat(failure.getCause()).isNotNull();
            assertThat(Duration.ofNanos(System.nanoTime() - started)).isGreaterThan(Duration.ofMillis(290));
            Timeouts.DEFAULT.awaitSoon(server.ended(), "the server sees the end");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("real-time")
    void slowResponse_isNotEndedByTheConnectTimeout(boolean reused) throws Exception {
        // T6.5
        Semaphore mayAnswer = new Semaphore(0);
        try (Fixture fixture = OkHttpFixtures.fixture()) {
            RawServer server = fixture.tls(fixture.certificates().server(), connection -> {
                while (connection.readRequest().target().equals("/warm")) {
                    connection.write(ok("x"));
                }
                mayAnswer.acquire();
                connection.write(ok("late"));
            });
            Transport transport = fixture.transport(
                    options -> options.tls(fixture.certificates().client()).connectTimeout(Duration.ofSeconds(1)));
            if (reused) {
                fixture.execute(transport, get(server.uri("/warm"))).awaitBody();
            }
            RecordingListener listener = fixture.execute(transport, get(server.uri("/")));
            assertThat(listener.endsWithin(Duration.ofMillis(1500))).isFalse();
            mayAnswer.release();
            assertThat(listener.awaitBody()).isEqualTo("late");
        }
    }

    @Test
    void connectTimeoutOfZero_isNoTimeout() throws Exception {
        // T5.2
        try (Fixture fixture = OkHttpFixtures.fixture()) {
            RawServer server = fixture.plain(connection -> connection.stall());
            Transport transport = fixture.transport(
                    options -> options.tls(fixture.certificates().client()).connectTimeout(Duration.ZERO));
            RecordingListener listener = fixture.execute(transport, get(https(server)));
            assertThat(listener.endsWithin(Duration.ofMillis(500))).isFalse();
            listener.cancel();
            assertThat(listener.awaitFailure().requestNotSent()).isTrue();
        }
    }

    @RepeatedTest(40)
    @Tag("real-time")
    void cancelAroundTheBeginningOfTheHandshake_isNotForgotten(RepetitionInfo repetition) throws Exception {
        // T4.3
        try (Fixture fixture = OkHttpFixtures.fixture()) {
            RawServer server = fixture.plain(connection -> connection.stall());
            Transport transport = fixture.transport(
                    options -> options.tls(fixture.certificates().client()));
            RecordingListener listener = fixture.execute(transport, get(https(server)));
            fixture.timeouts().await(server.accepted(), "TCP is connected");
            for (int spin = repetition.getCurrentRepetition() * 500; spin > 0; spin--) {
                Thread.onSpinWait();
            }
            listener.cancel();
            assertThat(listener.endsWithin(Timeouts.DEFAULT.shortTimeout())).isTrue();
            assertThat(listener.awaitFailure().kind()).isEqualTo(Kind.CANCELLED);
            assertThat(listener.awaitFailure().requestNotSent()).isTrue();
        }
    }

    @Test
    void cancelBeforeOkHttpKnowsTheSocket_closesIt() throws Exception {
        // T4.3
        CompletableFuture<RecordingListener> exchange = new CompletableFuture<>();
        try (Fixture fixture = OkHttpFixtures.fixture(builder -> builder.socketFactory(new SuppliedSockets(() -> {
            exchange.join().cancel();
            return new Socket();
        })))) {
            RawServer server = fixture.plain(connection -> connection.stall());
            RecordingListener listener = fixture.execute(fixture.tlsTransport(), get(https(server)));
            exchange.complete(listener);
            listener.awaitFailure(Kind.CANCELLED);
            // OkHttp may never connect, so open a connection here to have one to wait for. By the time the server
            // accepts it, the server has also accepted any connection from OkHttp.
            new Socket(server.uri("/").getHost(), server.uri("/").getPort()).close();
            fixture.timeouts().await(server.ended(), "a connection has ended");
            fixture.timeouts().await(() -> server.openConnections() == 0, "all connections are closed");
        }
    }

    /**
     * The connection must stay out of the pool, or another call could take it just before the cancellation closes it.
     */
    @Test
    void cancelThatIsSlowToClose_keepsTheConnectionUnpooled() throws Exception {
        // T4.4
        CompletableFuture<RecordingListener> exchange = new CompletableFuture<>();
        try (Socket socket = new CancellingSocket(exchange);
                Fixture fixture =
                        OkHttpFixtures.fixture(builder -> builder.socketFactory(new SuppliedSockets(() -> socket)))) {
            RawServer server = fixture.plain(connection -> connection.stall());
            Transport transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
            RecordingListener listener = fixture.execute(transport, get(server.uri("/")));
            exchange.complete(listener);

            listener.awaitFailure(Kind.CANCELLED);

            fixture.timeouts().await(socket::isClosed, "the socket is closed");
        }
    }

    /** A socket that cancels the exchange as soon as it is connected, and ignores the resulting {@code close()}. */
    private static final class CancellingSocket extends Socket {
        private final CompletableFuture<RecordingListener> exchange;
        private volatile boolean isCancelling;

        CancellingSocket(CompletableFuture<RecordingListener> exchange) {
            this.exchange = exchange;
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            isCancelling = true;
            exchange.join().cancel();
            isCancelling = false;
            return super.getOutputStream();
        }

        @Override
        public synchronized void close() throws IOException {
            if (!isCancelling) {
                super.close();
            }
        }
    }

    @RepeatedTest(40)
    @Tag("real-time")
    void closeWhileConnecting_leavesNoSocketOpen(RepetitionInfo repetition) throws Exception {
        try (Fixture fixture = OkHttpFixtures.fixture()) {
            RawServer server = fixture.plain(connection -> connection.stall());
            Transport transport = fixture.transport(
                    options -> options.tls(fixture.certificates().client()));
            fixture.execute(
                    transport, get(repetition.getCurrentRepetition() % 2 == 0 ? https(server) : server.uri("/")));
            for (int spin = repetition.getCurrentRepetition() * 5_000; spin > 0; spin--) {
                Thread.onSpinWait();
            }
            transport.close();
            if (server.accepted().tryAcquire()) {
                Timeouts.DEFAULT.awaitSoon(server.ended(), "the server sees the end");
            }
        }
    }

    private static void assumeLoopback(String address) {
        try {
            new ServerSocket(0, 1, InetAddress.getByName(address)).close();
        } catch (IOException missing) {
            abort("this system's loopback interface lacks " + address + "; that of macOS has only 127.0.0.1");
        }
    }
}
