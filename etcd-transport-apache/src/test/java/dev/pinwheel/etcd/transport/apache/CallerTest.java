package dev.pinwheel.etcd.transport.apache;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.answeringAndStalling;
import static dev.pinwheel.etcd.tck.server.Scripts.answeringOnce;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static dev.pinwheel.etcd.tck.server.Scripts.silent;
import static dev.pinwheel.etcd.transport.apache.ApacheFixtures.execute;
import static dev.pinwheel.etcd.transport.apache.ApacheFixtures.executeOnCaller;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.spi.Exchange;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.TlsConfig;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Signal;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.TlsOptions;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests {@code executeOnCaller}. It normally uses the classic HttpClient. With a connection limit, it uses the
 * asynchronous client and relays the callbacks to the calling thread.
 */
class CallerTest {

    private static Transport transport(boolean limited) {
        return ApacheFixtures.transport(options -> options.maxConnectionsPerEndpoint(limited ? 1 : Integer.MAX_VALUE));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void demandFromAnotherThread_signalsComeOnTheCallers(boolean limited) throws Exception {
        // T2.8
        String body = "0123456789".repeat(10_000);
        try (RawServer server = RawServer.plain(answering(ok(body)));
                Transport transport = transport(limited)) {
            RecordingListener listener = RecordingListener.withoutDemand();
            Thread caller = executeOnCaller(transport, get(server.uri("/")), listener);
            listener.awaitHead();
            listener.request(Long.MAX_VALUE);
            assertThat(listener.awaitBody()).isEqualTo(body);
            assertThat(listener.violations()).isEmpty();
            assertThat(Set.copyOf(listener.threads())).containsExactly(caller);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void interruptionEndsTheExchange_andTheFlagStaysSet(boolean limited) throws Exception {
        interruptCaller(limited, ApacheFixtures.LONG_TIMEOUT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("real-time")
    void interruption_takesEffectSoon(boolean limited) throws Exception {
        interruptCaller(limited, Timeouts.DEFAULT.shortTimeout());
    }

    private static void interruptCaller(boolean limited, Duration limit) throws Exception {
        // T2.8
        try (RawServer server = RawServer.plain(silent());
                Transport transport = transport(limited)) {
            Semaphore stillInterrupted = new Semaphore(0);
            RecordingListener listener = RecordingListener.unlimited();
            Thread caller = new Thread(() -> {
                transport.executeOnCaller(get(server.uri("/")), listener);
                stillInterrupted.release(Thread.currentThread().isInterrupted() ? 1 : 0);
            });
            caller.start();
            Timeouts.DEFAULT.await(() -> server.hasSeen("/"), "the server has the request");
            caller.interrupt();
            Timeouts.DEFAULT.await(stillInterrupted, 1, limit, "the caller is back, and interrupted");
            assertThat(listener.awaitFailure().kind()).isEqualTo(Kind.CANCELLED);
            assertThat(listener.awaitFailure().requestNotSent()).isFalse();
            Timeouts.DEFAULT.await(server.ended(), 1, limit, "the server sees the end");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void listenerThrows_failsWithItsError(boolean limited) throws Exception {
        // T2.7
        for (Signal signal : List.of(Signal.START, Signal.HEADERS, Signal.DATA)) {
            try (RawServer server =
                            RawServer.plain(answeringAndStalling(ok("abc").replace("3", "9")));
                    Transport transport = transport(limited)) {
                AssertionError thrown = new AssertionError("from " + signal);
                RecordingListener listener = RecordingListener.unlimited().on(signal, () -> {
                    throw thrown;
                });
                transport.executeOnCaller(get(server.uri("/")), listener);
                assertThat(listener.awaitFailure().kind()).isEqualTo(Kind.LISTENER);
                assertThat(listener.awaitFailure()).hasCause(thrown);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void close_failsRunningAndLaterExchanges(boolean limited) throws Exception {
        closeDuringExchange(limited, ApacheFixtures.LONG_TIMEOUT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("real-time")
    void close_reachesTheServerSoon(boolean limited) throws Exception {
        closeDuringExchange(limited, Timeouts.DEFAULT.shortTimeout());
    }

    private static void closeDuringExchange(boolean limited, Duration limit) throws Exception {
        // T4.6
        try (RawServer server = RawServer.plain(silent())) {
            RecordingListener running = RecordingListener.unlimited();
            Transport transport = transport(limited);
            executeOnCaller(transport, get(server.uri("/")), running);
            Timeouts.DEFAULT.await(() -> server.hasSeen("/"), "the server has the request");
            transport.close();
            assertThat(running.awaitFailure().kind()).isEqualTo(Kind.CLOSED);
            Timeouts.DEFAULT.await(server.ended(), 1, limit, "the server sees the end");
            RecordingListener late = RecordingListener.unlimited();
            transport.executeOnCaller(get(server.uri("/late")), late);
            assertThat(late.awaitFailure().kind()).isEqualTo(Kind.CLOSED);
            assertThat(late.awaitFailure().requestNotSent()).isTrue();
        }
    }

    @Test
    void connectionLimit_countsBothKindsOfExchanges() throws Exception {
        // T7.1
        Semaphore mayAnswer = new Semaphore(0);
        try (RawServer server = RawServer.plain(connection -> {
                    while (true) {
                        connection.readRequest();
                        mayAnswer.acquire();
                        connection.write(ok("x"));
                    }
                });
                Transport narrow = transport(true)) {
            RecordingListener holder = execute(narrow, get(server.uri("/holder")));
            Timeouts.DEFAULT.await(() -> server.hasSeen("/holder"), "the connection is taken");
            RecordingListener waiter = RecordingListener.unlimited();
            executeOnCaller(narrow, get(server.uri("/waiter")), waiter);
            assertThat(waiter.endsWithin(Duration.ofMillis(200))).isFalse();
            mayAnswer.release(2);
            assertThat(holder.awaitBody()).isEqualTo("x");
            assertThat(waiter.awaitBody()).isEqualTo("x");
            assertThat(server.accepted().availablePermits()).isOne();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1",
                "HTTP/1.1 200 OK\r\n",
                "HTTP/1.1 200 OK\r\nX-Etcd-Index: 7\r\n",
                "SSH-2.0-OpenSSH_9.2\r\n\r\n",
                "HTTP/1.1 abc OK\r\n\r\n",
            })
    void cutOrMalformedHead_isAFailure(String answer) throws Exception {
        // T5.7
        try (RawServer server = RawServer.plain(answeringOnce(answer));
                Transport transport = ApacheFixtures.transport()) {
            RecordingListener listener = RecordingListener.unlimited();
            transport.executeOnCaller(get(server.uri("/")), listener);
            TransportException failure = listener.awaitFailure();
            assertThat(failure.kind()).as(failure.toString()).isIn(Kind.PROTOCOL, Kind.CONNECTION_LOST);
            assertThat(failure.requestNotSent()).isFalse();
        }
    }

    @Test
    void pooledConnectionClosedByServer_carriesNoWrite() throws Exception {
        // T7.4
        try (RawServer server = RawServer.plain(connection -> {
                    connection.readRequest();
                    connection.write(ok("x"));
                });
                Transport transport = ApacheFixtures.transport()) {
            for (int i = 0; i < 5; i++) {
                RecordingListener listener = RecordingListener.unlimited();
                transport.executeOnCaller(put(server.uri("/"), "value=" + i), listener);
                assertThat(listener.awaitBody()).isEqualTo("x");
                Timeouts.DEFAULT.await(() -> server.openConnections() == 0, "the server has closed the connection");
                Timeouts.DEFAULT.pause(Duration.ofMillis(100)); // Give the server's FIN time to arrive.
            }
            assertThat(server.requests()).hasSize(5);
        }
    }

    @Test
    @Tag("slow")
    void manyCallersAtOnce_neverWaitForAConnection_norFail() throws Exception {
        // T7.1
        Queue<TransportException> failures = new ConcurrentLinkedQueue<>();
        try (RawServer server = RawServer.plain(answering(ok("x")));
                Transport transport = ApacheFixtures.transport()) {
            List<Thread> callers = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                Thread caller = new Thread(() -> {
                    for (int k = 0; k < 1_500 && failures.isEmpty(); k++) {
                        transport.executeOnCaller(get(server.uri("/")), new FailureCollector(failures));
                    }
                });
                callers.add(caller);
                caller.start();
            }
            for (Thread caller : callers) {
                caller.join();
            }
        }
        assertThat(failures).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void mutualTls_connectionIsReused(boolean onCaller) throws Exception {
        // T6.4
        CertificateAuthority authority = CertificateAuthority.create();
        TlsOptions mutual = TlsOptions.of(authority.serverContext(authority.issue(CertificateSpec.server())))
                .needingClientCertificate();
        TlsConfig tls = new TlsConfig(
                authority.clientContext(authority.issue(CertificateSpec.client("me"))), authority.trustManager(), true);
        try (RawServer server = RawServer.tls(mutual, answering(ok("mutual")));
                Transport transport = ApacheFixtures.transport(options -> options.tls(tls))) {
            for (int i = 0; i < 3; i++) {
                RecordingListener listener = RecordingListener.unlimited();
                if (onCaller) {
                    transport.executeOnCaller(get(server.uri("/")), listener);
                } else {
                    transport.execute(get(server.uri("/")), listener);
                }
                assertThat(listener.awaitBody()).isEqualTo("mutual");
            }
            assertThat(server.accepted().availablePermits()).isOne();
        }
    }

    /** Records only failures. It does as little work as possible, to maximize contention on the pool. */
    private record FailureCollector(Queue<TransportException> failures) implements ResponseListener {
        @Override
        public void onStart(Exchange exchange) {
            exchange.request(Long.MAX_VALUE);
        }

        @Override
        public void onHeaders(ResponseHead head) {
            // Only failures are recorded.
        }

        @Override
        public void onData(ByteBuffer chunk) {
            // Only failures are recorded.
        }

        @Override
        public void onComplete() {
            // Only failures are recorded.
        }

        @Override
        public void onFailure(TransportException failure) {
            failures.add(failure);
        }
    }
}
