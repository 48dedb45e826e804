package dev.pinwheel.etcd.transport.apache;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static dev.pinwheel.etcd.transport.apache.ApacheFixtures.execute;
import static dev.pinwheel.etcd.transport.apache.ApacheFixtures.executeOnCaller;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.spi.TlsConfig;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.TlsOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.hc.client5.http.DnsResolver;
import org.apache.hc.client5.http.impl.InMemoryDnsResolver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests DNS lookups and connect timeouts. On its own, HttpClient would block the caller during a lookup, and restart
 * the timeout for every address and handshake.
 */
class ConnectTest {
    private static final String HOST = "several.test";

    private final CertificateAuthority authority = CertificateAuthority.create();

    /** Blocks until the test releases it, and records the calling thread. */
    private static final class HangingResolver implements DnsResolver {
        private final Semaphore asked = new Semaphore(0);
        private final CountDownLatch goOn = new CountDownLatch(1);
        private final AtomicReference<Thread> lookupThread = new AtomicReference<>();

        @Override
        public InetAddress[] resolve(String host) throws UnknownHostException {
            lookupThread.set(Thread.currentThread());
            asked.release();
            try {
                goOn.await();
            } catch (InterruptedException over) {
                Thread.currentThread().interrupt();
            }
            throw new UnknownHostException(host);
        }

        @Override
        public String resolveCanonicalHostname(String host) {
            return host;
        }
    }

    private static ApacheTransportFactory resolving(String... addresses) throws UnknownHostException {
        InMemoryDnsResolver resolver = new InMemoryDnsResolver();
        InetAddress[] all = new InetAddress[addresses.length];
        for (int i = 0; i < all.length; i++) {
            all[i] = InetAddress.getByName(addresses[i]);
        }
        resolver.add(HOST, all);
        return new ApacheTransportFactory().resolver(resolver);
    }

    private TlsConfig tls() {
        return new TlsConfig(authority.clientContext(), authority.trustManager(), true);
    }

    @Test
    void slowLookup_doesNotBlockExecute_andCanBeCancelled() throws Exception {
        cancelLookup(ApacheFixtures.LONG_TIMEOUT);
    }

    @Test
    @Tag("real-time")
    void cancelDuringLookup_takesEffectSoon() throws Exception {
        cancelLookup(Timeouts.DEFAULT.shortTimeout());
    }

    private static void cancelLookup(Duration limit) throws Exception {
        // T2.2
        HangingResolver resolver = new HangingResolver();
        try (Transport transport =
                ApacheFixtures.transport(new ApacheTransportFactory().resolver(resolver), options -> options)) {
            RecordingListener listener = execute(transport, get(URI.create("http://hangs.test/")));
            Timeouts.DEFAULT.await(resolver.asked, "the resolver is asked");
            assertThat(resolver.lookupThread.get()).isNotSameAs(Thread.currentThread());
            assertThat(listener.isEnded()).isFalse();
            listener.cancel();
            assertThat(listener.endsWithin(limit)).isTrue();
            assertThat(listener.awaitFailure().kind()).isEqualTo(Kind.CANCELLED);
            assertThat(listener.awaitFailure().requestNotSent()).isTrue();
            resolver.goOn.countDown();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void slowLookupOfCaller_canBeCancelledOrInterrupted(boolean interrupt) throws Exception {
        endLookupOfCaller(interrupt, ApacheFixtures.LONG_TIMEOUT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("real-time")
    void endOfCallersLookup_takesEffectSoon(boolean interrupt) throws Exception {
        endLookupOfCaller(interrupt, Timeouts.DEFAULT.shortTimeout());
    }

    private static void endLookupOfCaller(boolean interrupt, Duration limit) throws Exception {
        // T2.8
        HangingResolver resolver = new HangingResolver();
        try (Transport transport =
                ApacheFixtures.transport(new ApacheTransportFactory().resolver(resolver), options -> options)) {
            RecordingListener listener = RecordingListener.unlimited();
            Thread caller = executeOnCaller(transport, get(URI.create("http://hangs.test/")), listener);
            Timeouts.DEFAULT.await(resolver.asked, "the resolver is asked");
            if (interrupt) {
                caller.interrupt();
            } else {
                listener.cancel();
            }
            assertThat(listener.endsWithin(limit)).isTrue();
            assertThat(listener.awaitFailure().kind()).isEqualTo(Kind.CANCELLED);
            assertThat(listener.awaitFailure().requestNotSent()).isTrue();
            resolver.goOn.countDown();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusedAddress_nextOneIsTried(boolean onCaller) throws Exception {
        assumeLoopback("127.0.0.2");
        // T5.2
        try (RawServer server = RawServer.plain(answering(ok("x")));
                Transport transport =
                        ApacheFixtures.transport(resolving("127.0.0.2", "127.0.0.1"), options -> options)) {
            RecordingListener listener = RecordingListener.unlimited();
            run(transport, "http", server.uri("/").getPort(), listener, onCaller);
            assertThat(listener.awaitBody()).isEqualTo("x");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("real-time")
    void unansweredHandshake_nextAddressIsTried(boolean onCaller) throws Exception {
        assumeLoopback("127.0.0.2");
        // T5.2
        TlsOptions tls = TlsOptions.of(authority.serverContext(authority.issue(CertificateSpec.server(HOST))));
        try (RawServer server = RawServer.tls(tls, answering(ok("x")));
                ServerSocket silent =
                        new ServerSocket(server.uri("/").getPort(), 10, InetAddress.getByName("127.0.0.2"));
                Transport transport = ApacheFixtures.transport(
                        resolving("127.0.0.2", "127.0.0.1"),
                        options -> options.tls(tls()).connectTimeout(Duration.ofSeconds(6)))) {
            RecordingListener listener = RecordingListener.unlimited();
            run(transport, "https", silent.getLocalPort(), listener, onCaller);
            assertThat(listener.awaitBody()).isEqualTo("x");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("real-time")
    void connectTimeout_coversAllAddressesAndHandshakes(boolean onCaller) throws Exception {
        assumeLoopback("127.0.0.2");
        assumeLoopback("127.0.0.3");
        // T5.2
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.2"));
                ServerSocket second = new ServerSocket(silent.getLocalPort(), 10, InetAddress.getByName("127.0.0.3"));
                Transport transport = ApacheFixtures.transport(
                        resolving("127.0.0.2", "127.0.0.3"),
                        options -> options.tls(tls()).connectTimeout(Duration.ofMillis(600)))) {
            RecordingListener listener = RecordingListener.unlimited();
            long started = System.nanoTime();
            run(transport, "https", second.getLocalPort(), listener, onCaller);
            TransportException failure = listener.awaitFailure();
            assertThat(failure.kind()).as(failure.toString()).isEqualTo(Kind.CONNECT_TIMEOUT);
            assertThat(failure.requestNotSent()).isTrue();
            assertThat(Duration.ofNanos(System.nanoTime() - started)).isGreaterThan(Duration.ofMillis(590));
            assertThat(List.of(silent, second))
                    .allSatisfy(tried -> tried.accept().close());
        }
    }

    private static void run(
            Transport transport, String scheme, int port, RecordingListener listener, boolean onCaller) {
        URI uri = URI.create(scheme + "://" + HOST + ":" + port + "/");
        if (onCaller) {
            transport.executeOnCaller(get(uri), listener);
        } else {
            execute(transport, get(uri), listener);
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
