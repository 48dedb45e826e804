package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectCount;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectEqual;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectNone;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectThrows;
import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.answeringAndStalling;
import static dev.pinwheel.etcd.tck.server.Scripts.answeringOnce;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static dev.pinwheel.etcd.tck.server.Scripts.silent;

import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.DaemonThread;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Signal;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Script;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** T2: the signals of an exchange, and what a listener may do inside them. */
public abstract class SignalsChapter {
    private static final Script HALF_A_RESPONSE =
            answeringAndStalling("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n");

    @Test
    @Certifies(Rule.T2_1)
    void execute_callsOnStartFirstOnCaller(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        RecordingListener listener = fixture.unlimited();
        fixture.transport().execute(get(server.uri("/")), listener);
        expectCount(
                1,
                listener.signals().stream().filter(Signal.START::equals).count(),
                "onStart calls before execute() returned");
        expect(
                Thread.currentThread().equals(listener.threads().get(0)),
                "expected onStart on the thread that called execute(), but it ran on "
                        + listener.threads().get(0));
        listener.as("an ordinary request with a one-byte response").awaitBody();
        expectEqual(Signal.START, listener.signals().get(0), "the first signal");
        expectCount(
                1, listener.signals().stream().filter(Signal.START::equals).count(), "onStart calls for one exchange");
    }

    @Test
    @Certifies(Rule.T2_1)
    void slowOnStart_noOtherSignalComesMeanwhile(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        RecordingListener listener = fixture.unlimited();
        listener.on(Signal.START, () -> {
            LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
            expectEqual(List.of(Signal.START), listener.signals(), "the signals while onStart is still running");
        });
        fixture.get(server, listener)
                .as("an exchange whose onStart takes 200 ms")
                .awaitBody("x");
    }

    @Test
    @Certifies(Rule.T2_2)
    @SuppressWarnings("NullAway") // The test passes null on purpose.
    void executeWithNull_throwsAndSignalsNothing(Fixture fixture) {
        Transport transport = fixture.transport();
        RecordingListener listener = fixture.unlimited();
        expectThrows(
                NullPointerException.class, () -> transport.execute(null, listener), "execute() with a null request");
        expectThrows(
                NullPointerException.class,
                () -> transport.execute(get(URI.create("http://127.0.0.1:1/")), null),
                "execute() with a null listener");
        expectNone(listener.signals(), "signals after execute() with a null request");
    }

    @Test
    @Certifies(Rule.T2_2)
    void execute_doesNotWaitForServerOrConnection(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(silent());
        Transport limited = fixture.transport(options -> options.maxConnectionsPerEndpoint(1));
        List<RecordingListener> listeners = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            listeners.add(fixture.execute(limited, get(server.uri("/"))));
        }
        fixture.timeouts().await(() -> !server.requests().isEmpty(), "the server sees a request");
        expect(
                listeners.stream().noneMatch(RecordingListener::isEnded),
                "expected all three exchanges to keep waiting for a response or a connection,"
                        + " but at least one ended");
    }

    @Test
    @Certifies(Rule.T2_2)
    void executeOnInterruptedThread_worksAndKeepsFlag(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        Transport transport = fixture.transport();
        for (int i = 0; i < 2; i++) { // On a new connection, and on a reused one.
            RecordingListener listener = fixture.unlimited();
            Thread.currentThread().interrupt();
            transport.execute(get(server.uri("/")), listener);
            expect(
                    Thread.interrupted(),
                    "expected execute() to preserve the thread's interrupt flag, but the flag was cleared");
            listener.as("a request whose execute() ran on an interrupted thread")
                    .awaitBody("x");
        }
    }

    /** Interrupts can also come while execute is running. */
    @Test
    @Certifies(Rule.T2_2)
    void interruptsDuringExecute_cancelNothing(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        Transport transport = fixture.transport();
        List<RecordingListener> listeners =
                Stream.generate(fixture::unlimited).limit(100).toList();
        Thread caller = DaemonThread.start("tck-interrupted", () -> {
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park(); // On a busy machine, all calls could be over before the first interrupt.
            }
            listeners.forEach(listener -> transport.execute(get(server.uri("/")), listener));
        });
        while (caller.isAlive()) {
            caller.interrupt();
            LockSupport.parkNanos(20_000);
        }
        for (RecordingListener listener : listeners) {
            listener.as("a request whose execute() ran on an interrupted thread")
                    .awaitBody("x");
        }
    }

    @Test
    @Certifies(Rule.T2_2)
    void executeWithUriThatIsNotHttp_doesNotThrow(Fixture fixture) throws Exception {
        for (String uri : List.of("ftp://127.0.0.1/", "mailto:a@b", "/relative")) {
            fixture.execute(fixture.transport(), get(URI.create(uri)))
                    .as("the non-HTTP URI " + uri)
                    .awaitEnd();
        }
    }

    /** Assumes that the thread that reports an unknown host also did the lookup. A unique name bypasses DNS caches. */
    @Test
    @Certifies(Rule.T2_2)
    void execute_doesNotLookUpHost(Fixture fixture) throws Exception {
        // The trailing dot keeps a search domain with a wildcard record from completing the name.
        URI unknown = URI.create("http://no-such-host-" + System.nanoTime() + ".invalid./");
        RecordingListener listener = fixture.unlimited();
        fixture.transport().execute(get(unknown), listener);
        listener.as("a request to a hostname that does not resolve").awaitFailure();
        Thread ofTheEnd = listener.threads().getLast();
        expect(
                !Thread.currentThread().equals(ofTheEnd),
                "expected the DNS lookup to run in the background, but the unknown host was reported"
                        + " on the thread that called execute()");
    }

    @Test
    @Certifies({Rule.T2_3, Rule.T2_4, Rule.T2_5})
    void wholeResponse_isSignalledInOrder(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        RecordingListener listener = fixture.get(server);
        listener.as("an ordinary request with a one-byte response").awaitEnd();
        fixture.timeouts().pause(Duration.ofMillis(100));
        expectEqual(
                List.of(Signal.START, Signal.HEADERS, Signal.DATA, Signal.COMPLETE),
                listener.signals(),
                "the signals for a one-byte response");
    }

    @ParameterizedTest
    @EnumSource(names = {"START", "HEADERS", "DATA"})
    @Certifies(Rule.T2_6)
    void cancelInsideSignal_failsWithCancelled(Signal signal, Fixture fixture) throws Exception {
        RawServer server = fixture.plain(HALF_A_RESPONSE);
        RecordingListener listener = fixture.unlimited();
        listener.on(signal, listener::cancel);
        fixture.get(server, listener);
        listener.as("an exchange whose listener calls cancel() inside the " + signal + " signal")
                .awaitFailure(Kind.CANCELLED);
    }

    @ParameterizedTest
    @EnumSource(names = {"START", "HEADERS", "DATA", "COMPLETE"})
    @Certifies(Rule.T2_6)
    void executeInsideSignal_works(Signal signal, Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        Transport transport = fixture.transport();
        RecordingListener inner = fixture.unlimited();
        RecordingListener outer = fixture.unlimited().on(signal, () -> {
            if (inner.signals().isEmpty()) {
                transport.execute(get(server.uri("/inner")), inner);
            }
        });
        fixture.execute(transport, get(server.uri("/outer")), outer)
                .as("an exchange whose listener calls execute() inside the " + signal + " signal")
                .awaitBody("x");
        inner.as("a request started inside another exchange's " + signal + " signal")
                .awaitBody("x");
    }

    @ParameterizedTest
    @EnumSource(names = {"START", "HEADERS", "DATA"})
    @Certifies(Rule.T2_6)
    void closeInsideSignal_failsWithClosed(Signal signal, Fixture fixture) throws Exception {
        RawServer server = fixture.plain(HALF_A_RESPONSE);
        Transport transport = fixture.transport();
        RecordingListener listener = fixture.unlimited().on(signal, transport::close);
        fixture.execute(transport, get(server.uri("/")), listener);
        listener.as("an exchange whose listener calls close() inside the " + signal + " signal")
                .awaitFailure(Kind.CLOSED);
    }

    @ParameterizedTest
    @EnumSource(names = {"COMPLETE", "FAILURE"})
    @Certifies(Rule.T2_6)
    void everyMethodInsideTerminalSignal_works(Signal signal, Fixture fixture) throws Exception {
        RawServer server = fixture.plain(signal == Signal.COMPLETE ? answering(ok("x")) : answeringOnce("HTTP/1.1"));
        URI silent = fixture.plain(silent()).uri("/");
        Transport transport = fixture.transport();
        RecordingListener next = fixture.unlimited();
        RecordingListener listener = fixture.unlimited();
        listener.on(signal, () -> {
            listener.request(1);
            listener.cancel();
            transport.execute(get(silent), next);
            transport.close();
        });
        fixture.execute(transport, get(server.uri("/")), listener)
                .as("an exchange whose terminal callback calls request(), cancel(), execute() and close()")
                .awaitEnd();
        expectEqual(
                signal,
                listener.signals().getLast(),
                "the last signal, after the listener called the transport from its terminal callback,");
        next.as("a request started inside a terminal callback that then called close()")
                .awaitFailure(Kind.CLOSED);
    }

    @Test
    @Certifies(Rule.T2_6)
    void requestInsideOnData_doesNotRecurse(Fixture fixture) throws Exception {
        String body = "x".repeat(3_000_000);
        RawServer server = fixture.plain(answering(ok(body)));
        RecordingListener listener = fixture.withoutDemand();
        listener.on(Signal.HEADERS, () -> listener.request(1)).on(Signal.DATA, () -> listener.request(1));
        expectCount(
                body.length(),
                fixture.get(server, listener)
                        .as("a response whose listener calls request(1) inside each onData")
                        .awaitBody()
                        .length(),
                "response bytes delivered");
    }

    @ParameterizedTest
    @EnumSource(names = {"COMPLETE", "FAILURE"})
    @Certifies(Rule.T2_9)
    void endedExchange_releasesListener(Signal end, Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        RawServer silent = fixture.plain(silent());
        Transport transport = fixture.transport();
        List<WeakReference<RecordingListener>> gone = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            RecordingListener listener = RecordingListener.unlimited();
            transport.execute(get((end == Signal.COMPLETE ? server : silent).uri("/")), listener);
            if (end == Signal.FAILURE) {
                listener.cancel();
            }
            listener.as(end == Signal.FAILURE ? "a cancelled exchange" : "an ordinary request")
                    .awaitEnd();
            gone.add(new WeakReference<>(listener));
        }
        fixture.timeouts()
                .await(
                        () -> {
                            System.gc();
                            return gone.stream().allMatch(reference -> reference.get() == null);
                        },
                        "the listeners of finished exchanges have been garbage collected");
    }
}
