package dev.pinwheel.etcd.transport.okhttp;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.answeringAndStalling;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static dev.pinwheel.etcd.tck.server.Scripts.silent;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Signal;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Script;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import okhttp3.Interceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code executeOnCaller} when other threads request data, cancel the call or interrupt the caller (T2.8). */
class CallerThreadTest {
    private final Fixture fixture = OkHttpFixtures.fixture();
    private final AtomicBoolean interrupted = new AtomicBoolean();

    @AfterEach
    void close() throws InterruptedException {
        fixture.close();
    }

    private Thread call(Transport transport, HttpRequest request, RecordingListener listener)
            throws InterruptedException {
        Thread caller = Thread.ofPlatform().name("caller").daemon().start(() -> {
            transport.executeOnCaller(request, listener);
            interrupted.set(Thread.currentThread().isInterrupted());
        });
        fixture.timeouts().await(() -> !listener.signals().isEmpty(), "onStart");
        return caller;
    }

    private void assertReturns(Thread caller, RecordingListener listener) throws InterruptedException {
        caller.join(fixture.timeouts().longTimeout().toMillis());
        assertThat(caller.isAlive()).as("the caller still waits").isFalse();
        assertThat(listener.isEnded()).isTrue();
        assertThat(Set.copyOf(listener.threads())).containsExactly(caller);
        assertThat(listener.violations()).isEmpty();
    }

    @Test
    void demandFromAnotherThread_isMetOnTheCallers() throws Exception {
        String body = "0123456789".repeat(10_000);
        RawServer server = fixture.plain(answering(ok(body)));
        RecordingListener listener = fixture.withoutDemand();
        Thread caller = call(fixture.transport(), get(server.uri("/")), listener);
        while (!listener.isEnded()) {
            listener.request(1);
        }
        assertThat(listener.awaitBody()).isEqualTo(body);
        assertReturns(caller, listener);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "HTTP/1.1 200 OK\r\nContent-Length: 90\r\n\r\nabc"})
    @Tag("slow")
    void cancelAndCloseFromAnotherThread_areSignalledOnTheCallers(String answer) throws Exception {
        for (boolean closing : new boolean[] {false, true}) {
            RawServer server = fixture.plain(answeringAndStalling(answer));
            Transport transport = fixture.transport();
            RecordingListener listener = answer.isEmpty() ? fixture.unlimited() : fixture.withoutDemand();
            Thread caller = call(transport, get(server.uri("/")), listener);
            fixture.timeouts().await(() -> server.hasSeen("/"), "the request has arrived");
            if (closing) {
                transport.close();
            } else {
                listener.cancel();
            }
            assertThat(listener.awaitFailure().kind()).isEqualTo(closing ? Kind.CLOSED : Kind.CANCELLED);
            assertThat(listener.awaitFailure().requestNotSent()).isFalse();
            assertReturns(caller, listener);
            assertThat(interrupted).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https", "https, HTTP/2 asked for"})
    void interruption_isCancelled_andKeepsTheFlag(String scheme) throws Exception {
        interruptCaller(scheme, OkHttpFixtures.LONG_TIMEOUT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https", "https, HTTP/2 asked for"})
    @Tag("real-time")
    void interruption_takesEffectSoon(String scheme) throws Exception {
        interruptCaller(scheme, Timeouts.DEFAULT.shortTimeout());
    }

    private void interruptCaller(String scheme, Duration limit) throws Exception {
        RawServer server = scheme.equals("http")
                ? fixture.plain(silent())
                : fixture.tls(fixture.certificates().server(), silent());
        Transport transport =
                fixture.transport(options -> options.tls(fixture.certificates().client())
                        .http2(scheme.contains("HTTP/2") ? Http2.NEGOTIATE : Http2.OFF));
        RecordingListener listener = fixture.unlimited();
        Thread caller = call(transport, get(server.uri("/")), listener);
        fixture.timeouts().await(() -> server.hasSeen("/"), "the request has arrived");
        caller.interrupt();
        assertThat(listener.endsWithin(limit)).isTrue();
        assertThat(listener.awaitFailure().kind()).isEqualTo(Kind.CANCELLED);
        assertThat(listener.awaitFailure().requestNotSent()).isFalse();
        assertReturns(caller, listener);
        assertThat(interrupted).isTrue();
        fixture.timeouts().await(server.ended(), 1, limit, "the server sees the end");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    @Tag("slow")
    void interruptionOnHttp2_endsNoOtherExchange(String scheme) throws Exception {
        Semaphore arrived = new Semaphore(0);
        Script script = Http2Peer.speaking(peer -> {
            int other = peer.awaitRequest();
            arrived.release();
            peer.awaitRequest();
            arrived.release();
            peer.await(Http2Peer.RST_STREAM);
            peer.emptyResponse(other);
        });
        RawServer server = scheme.equals("http")
                ? fixture.plain(script)
                : fixture.tls(fixture.certificates().server().agreeingTo("h2"), script);
        Transport transport = http2();
        RecordingListener other = fixture.execute(transport, get(server.uri("/")));
        fixture.timeouts().await(arrived, "the other request has arrived");
        RecordingListener listener = fixture.unlimited();
        Thread caller = call(transport, get(server.uri("/")), listener);
        fixture.timeouts().await(arrived, "the request has arrived");
        caller.interrupt();
        assertThat(listener.awaitFailure().kind()).isEqualTo(Kind.CANCELLED);
        assertReturns(caller, listener);
        assertThat(other.awaitBody()).isEmpty();
        assertThat(server.accepted().availablePermits()).isOne();
    }

    /** RST_STREAM must be sent even though OkHttp cannot write from a thread whose interrupt flag is set. */
    @Test
    void interruptionWithinABody_resetsTheStream() throws Exception {
        Semaphore isReset = new Semaphore(0);
        RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
            peer.head(peer.awaitRequest(), 0);
            peer.await(Http2Peer.RST_STREAM);
            isReset.release();
            peer.stall();
        }));
        RecordingListener listener = fixture.unlimited();
        Thread caller = call(http2(), get(server.uri("/")), listener);
        listener.awaitHead();
        fixture.timeouts().await(() -> caller.getState() == Thread.State.WAITING, "the caller waits for the body");
        caller.interrupt();
        listener.awaitFailure(Kind.CANCELLED);
        fixture.timeouts().await(isReset, "the server sees the reset");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void interruptionWhileAnInterceptorWaits_sendsNothing(boolean isOnTheNetwork) throws Exception {
        Semaphore isWaiting = new Semaphore(0);
        Semaphore mayGoOn = new Semaphore(0);
        Interceptor waiting = chain -> {
            if (chain.request().method().equals("PUT")) {
                isWaiting.release();
                mayGoOn.acquireUninterruptibly();
            }
            return chain.proceed(chain.request());
        };
        try (Fixture slow = OkHttpFixtures.fixture(
                builder -> (isOnTheNetwork ? builder.networkInterceptors() : builder.interceptors()).add(waiting))) {
            RawServer server = slow.plain(Http2Peer.speaking(peer -> {
                int first = peer.awaitRequest();
                peer.head(first, 0);
                peer.data(first, Http2Peer.END_STREAM, peer.path(first));
                peer.stall();
            }));
            Transport transport = slow.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
            RecordingListener listener = slow.unlimited();
            Thread caller = call(transport, put(server.uri("/cancelled"), "value=1"), listener);
            slow.timeouts().await(isWaiting, "the interceptor waits");

            caller.interrupt();
            mayGoOn.release();

            assertThat(listener.awaitFailure(Kind.CANCELLED).requestNotSent()).isTrue();
            assertReturns(caller, listener);
            slow.execute(transport, get(server.uri("/next"))).awaitBody("/next");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SOCKS", "HTTP"})
    void interruptionWhileAProxyIsSilent_isCancelled(Proxy.Type type) throws Exception {
        RawServer silent = fixture.plain(ServerConnection::stall);
        Proxy proxy = new Proxy(
                type,
                new InetSocketAddress(silent.uri("/").getHost(), silent.uri("/").getPort()));
        try (Fixture proxied = OkHttpFixtures.fixture(builder -> builder.proxy(proxy))) {
            Transport transport = proxied.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE)
                    .tls(proxied.certificates().client())
                    .connectTimeout(OkHttpFixtures.LONG_TIMEOUT.multipliedBy(2)));
            RecordingListener listener = proxied.unlimited();
            Thread caller = call(transport, get(URI.create("https://" + silent.authority())), listener);
            proxied.timeouts().await(silent.accepted(), "the exchange connects");

            caller.interrupt();

            assertThat(listener.awaitFailure(Kind.CANCELLED).requestNotSent()).isTrue();
            assertReturns(caller, listener);
        }
    }

    @Test
    void interruptionOfAHandshakeForHttp2_isCancelled() throws Exception {
        interruptHandshake(OkHttpFixtures.LONG_TIMEOUT);
    }

    @Test
    @Tag("real-time")
    void interruptionOfAHandshake_reachesTheServerSoon() throws Exception {
        interruptHandshake(Timeouts.DEFAULT.shortTimeout());
    }

    private void interruptHandshake(Duration limit) throws Exception {
        RawServer server = fixture.plain(ServerConnection::stall);
        RecordingListener listener = fixture.unlimited();
        Thread caller = call(http2(), get(URI.create("https://" + server.authority())), listener);
        fixture.timeouts().await(server.accepted(), "the exchange connects");
        caller.interrupt();
        assertThat(listener.awaitFailure(Kind.CANCELLED).requestNotSent()).isTrue();
        assertReturns(caller, listener);
        fixture.timeouts().await(server.ended(), 1, limit, "the server sees the end");
    }

    private Transport http2() {
        return fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE)
                .tls(fixture.certificates().client())
                .connectTimeout(OkHttpFixtures.LONG_TIMEOUT.multipliedBy(2)));
    }

    /** The listener needs the interrupt flag to distinguish an interrupted caller from other cancellations. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void interruptedCall_listenerSeesTheFlag(boolean whileWaitingForAConnection) throws Exception {
        RawServer server = fixture.plain(silent());
        Transport narrow = fixture.transport(options -> options.maxConnectionsPerEndpoint(1));
        if (whileWaitingForAConnection) {
            fixture.execute(narrow, get(server.uri("/holder")));
            fixture.timeouts().await(() -> server.hasSeen("/holder"), "the only connection is taken");
        }
        AtomicBoolean seen = new AtomicBoolean();
        RecordingListener listener = fixture.unlimited()
                .on(Signal.FAILURE, () -> seen.set(Thread.currentThread().isInterrupted()));
        Thread caller = call(narrow, get(server.uri("/")), listener);
        fixture.timeouts()
                .await(() -> server.hasSeen("/") || caller.getState() == Thread.State.WAITING, "the caller waits");
        caller.interrupt();
        assertThat(listener.awaitFailure().kind()).isEqualTo(Kind.CANCELLED);
        assertReturns(caller, listener);
        assertThat(seen).isTrue();
        assertThat(interrupted).isTrue();
    }

    @Test
    void interruptionWhileStalledByDemand_isCancelled() throws Exception {
        interruptStalledCaller(OkHttpFixtures.LONG_TIMEOUT);
    }

    @Test
    @Tag("real-time")
    void interruptionWhileStalledByDemand_takesEffectSoon() throws Exception {
        interruptStalledCaller(Timeouts.DEFAULT.shortTimeout());
    }

    private void interruptStalledCaller(Duration limit) throws Exception {
        RawServer server = fixture.plain(answering(ok("x".repeat(100_000))));
        RecordingListener listener = fixture.withoutDemand();
        Thread caller = call(fixture.transport(), get(server.uri("/")), listener);
        listener.awaitHead();
        caller.interrupt();
        assertThat(listener.endsWithin(limit)).isTrue();
        assertThat(listener.awaitFailure().kind()).isEqualTo(Kind.CANCELLED);
        assertReturns(caller, listener);
    }

    @Test
    void interruptedBeforeTheCall_sendsNothing() throws Exception {
        RawServer server = fixture.plain(silent());
        RecordingListener listener = fixture.unlimited();
        Thread.currentThread().interrupt();
        fixture.transport().executeOnCaller(get(server.uri("/")), listener);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(listener.awaitFailure().kind()).isEqualTo(Kind.CANCELLED);
        assertThat(listener.awaitFailure().requestNotSent()).isTrue();
        assertThat(server.requests()).isEmpty();
    }

    @Test
    @Tag("slow")
    void http2AskedForButNotAgreedTo_stillSignalsOnTheCaller() throws Exception {
        RawServer server = fixture.tls(fixture.certificates().server(), answering(ok("x".repeat(100_000))));
        Transport transport = fixture.transport(
                options -> options.tls(fixture.certificates().client()).http2(Http2.NEGOTIATE));
        RecordingListener listener = fixture.withoutDemand().on(Signal.DATA, () -> {});
        Thread caller = call(transport, get(server.uri("/")), listener);
        listener.request(Long.MAX_VALUE);
        assertThat(listener.awaitBody()).hasSize(100_000);
        assertReturns(caller, listener);
    }

    @Test
    void waitingForAPermit_canBeInterruptedAndCancelled() throws Exception {
        RawServer server = fixture.plain(silent());
        Transport narrow = fixture.transport(options -> options.maxConnectionsPerEndpoint(1));
        RecordingListener holder = fixture.execute(narrow, get(server.uri("/holder")));
        fixture.timeouts().await(() -> server.hasSeen("/holder"), "the only connection is taken");
        RecordingListener first = fixture.unlimited();
        Thread interrupting = call(narrow, get(server.uri("/first")), first);
        RecordingListener second = fixture.unlimited();
        Thread cancelling = call(narrow, get(server.uri("/second")), second);
        interrupting.interrupt();
        second.cancel();
        assertThat(first.awaitFailure().requestNotSent()).isTrue();
        assertThat(second.awaitFailure().requestNotSent()).isTrue();
        assertReturns(interrupting, first);
        assertReturns(cancelling, second);
        assertThat(holder.endsWithin(Duration.ofMillis(1))).isFalse();
        assertThat(server.requests()).hasSize(1);
    }
}
