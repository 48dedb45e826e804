package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectEqual;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectNone;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectNotSent;
import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.answeringAndStalling;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static dev.pinwheel.etcd.tck.server.Scripts.silent;

import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.certification.RealTime;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.NewThreads;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.RecordingThreadFactory;
import dev.pinwheel.etcd.tck.fixture.Signal;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.BlackHole;
import dev.pinwheel.etcd.tck.server.RawScript;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** T4.6: closing a transport. */
public abstract class CloseChapter {
    private static final Duration THREADS_END = Duration.ofSeconds(8); // T4.6 allows 5 s. The rest is a margin.
    private static final int MOMENTS = 20;
    private static final int BURST = 50;

    /** By chance, a shared pool grows in three consecutive rounds in up to 1 of 24 runs, and in six in 1 of 5,040. */
    private static final int MAX_EXCESS_ROUNDS = 6;

    /**
     * Has a smaller margin, so that a steady leak fails within a test's minute. Later rounds make up for a slow one.
     */
    private static final Duration THREADS_END_IN_ROUND = Duration.ofSeconds(6);

    @Test
    @Certifies(Rule.T4_6)
    @RealTime
    void close_endsExchangesInEveryPhase(Fixture fixture) throws Exception {
        RawServer silent = fixture.plain(silent());
        RawServer half = fixture.plain(answeringAndStalling("HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nabc"));
        Transport transport = fixture.transport(options -> options.maxConnectionsPerEndpoint(1));
        RecordingListener beforeTheHead = fixture.execute(transport, get(silent.uri("/")));
        fixture.timeouts().await(() -> !silent.requests().isEmpty(), "the server sees the request");
        RecordingListener waiting = fixture.execute(transport, get(silent.uri("/")));
        RecordingListener stalled = fixture.execute(transport, get(half.uri("/")), fixture.withoutDemand());
        stalled.as("a response whose listener has requested no data").awaitHead();
        transport.close();
        for (RecordingListener listener : List.of(beforeTheHead, waiting, stalled)) {
            expect(
                    listener.endsWithin(fixture.timeouts().shortTimeout()),
                    "expected a terminal signal within 1 s of close(), but none arrived");
            listener.as("an exchange that was open when close() was called").awaitFailure(Kind.CLOSED);
        }
        fixture.timeouts().awaitSoon(silent.ended(), "the server sees the connection close after close()");
        fixture.timeouts().awaitSoon(half.ended(), "the server sees the connection close after close()");
    }

    @Test
    @Certifies(Rule.T4_6)
    @RealTime
    void close_closesIdleConnections(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        RawServer encrypted = fixture.tls(fixture.certificates().server(), answering(ok("x")));
        Transport transport = fixture.tlsTransport();
        fixture.execute(transport, get(server.uri("/")))
                .as("an ordinary request before close()")
                .awaitBody();
        fixture.execute(transport, get(encrypted.uri("/")))
                .as("a TLS request before close()")
                .awaitBody();
        transport.close();
        fixture.timeouts().awaitSoon(server.ended(), "close() closes the idle connection");
        fixture.timeouts().awaitSoon(encrypted.ended(), "close() closes the idle TLS connection");
    }

    @Test
    @Certifies(Rule.T4_6)
    @RealTime
    void close_endsThreadsOfFactory(Fixture fixture) throws Exception {
        RecordingThreadFactory threads = new RecordingThreadFactory();
        RawServer server = fixture.plain(answering(ok("x")));
        Transport transport = fixture.transport(options -> options.threads(threads));
        RecordingListener open =
                fixture.execute(transport, get(fixture.plain(silent()).uri("/")));
        fixture.execute(transport, get(server.uri("/")))
                .as("an ordinary request before close()")
                .awaitBody();
        transport.close();
        open.as("an exchange that was open when close() was called").awaitEnd();
        expectNone(
                survivors(threads::alive, THREADS_END, fixture), "transport threads still running 5 s after close()");
    }

    /** Some stacks start threads of their own only when many connections are made at once. */
    @Test
    @Certifies(Rule.T4_6)
    @RealTime
    void closeDuringManyExchanges_endsAllThreads(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(silent());
        Optional<BlackHole> hole = BlackHole.openFilled();
        hole.ifPresent(fixture::closing);
        // Some stacks share a thread pool between transports, so warm it up first. It still grows whenever a round
        // needs more threads than any before it, which gets rarer with each round, whereas a leak keeps showing.
        closeDuringManyExchanges(fixture, server, hole, 3);
        List<String> left;
        int excess = 0; // The number of rounds that left threads, minus the number that left none.
        do {
            NewThreads started = new NewThreads();
            closeDuringManyExchanges(fixture, server, hole, 1);
            left = survivors(started::alive, THREADS_END_IN_ROUND, fixture);
            excess += left.isEmpty() ? -1 : 1;
        } while (excess >= 0 && excess < MAX_EXCESS_ROUNDS);
        expectNone(left, "transport threads still running 5 s after close()");
    }

    private static void closeDuringManyExchanges(
            Fixture fixture, RawServer server, Optional<BlackHole> hole, int transports) throws InterruptedException {
        int expected = server.requests().size() + transports * BURST;
        List<Transport> all =
                Stream.generate(fixture::transport).limit(transports).toList();
        for (int i = 0; i < BURST; i++) {
            for (Transport transport : all) {
                fixture.execute(transport, get(server.uri("/")));
                if (hole.isPresent()) {
                    fixture.execute(transport, get(hole.get().uri()));
                }
            }
        }
        fixture.timeouts().await(() -> server.requests().size() == expected, "the server sees all requests");
        all.forEach(Transport::close);
    }

    /** Waits for the end of the threads, and returns the names of those that are still alive. */
    private static List<String> survivors(Supplier<List<Thread>> threads, Duration timeout, Fixture fixture)
            throws InterruptedException {
        long started = System.nanoTime();
        long limit = fixture.timeouts().scaled(timeout).toNanos();
        while (!threads.get().isEmpty() && System.nanoTime() - started < limit) {
            fixture.timeouts().pause(Duration.ofMillis(20));
        }
        return threads.get().stream().map(Thread::getName).distinct().toList();
    }

    @Test
    @Certifies(Rule.T4_6)
    void executeAfterClose_failsWithClosed(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        Transport transport = fixture.transport();
        fixture.execute(transport, get(server.uri("/")))
                .as("an ordinary request before close()")
                .awaitBody();
        transport.close();
        transport.close();
        RecordingListener late = fixture.execute(transport, get(server.uri("/late")));
        late.as("a request started after close()").awaitFailure(Kind.CLOSED);
        expectEqual(
                List.of(Signal.START, Signal.FAILURE),
                late.signals(),
                "the signals of an exchange started after close()");
        expectNotSent(late.awaitFailure(), "for a request started after close()");
        transport.close();
        expect(
                !server.hasSeen("/late"),
                "expected a request started after close() never to be sent, but the server received it");
    }

    @Test
    @Certifies(Rule.T4_6)
    void closeInsideOnStart_sendsNothing(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        Transport transport = fixture.transport();
        RecordingListener listener = fixture.unlimited().on(Signal.START, transport::close);
        fixture.execute(transport, get(server.uri("/")), listener);
        listener.as("an exchange whose listener called close() inside onStart").awaitFailure(Kind.CLOSED);
        fixture.timeouts().pause(Duration.ofMillis(100));
        expectNone(server.requests(), "request at the server after close() was called inside onStart");
    }

    @Test
    @Certifies(Rule.T4_6)
    @RealTime
    void closeWhileConnecting_leavesNoSocketOpen(Fixture fixture) throws Exception {
        for (int moment = 0; moment < MOMENTS; moment++) {
            try (RawServer server = fixture.plain((RawScript) ServerConnection::stall)) {
                Transport transport = fixture.tlsTransport();
                String scheme = moment % 2 == 0 ? "https://" : "http://";
                RecordingListener listener =
                        fixture.execute(transport, get(URI.create(scheme + server.authority() + "/")));
                for (int spin = moment * 10_000; spin > 0; spin--) {
                    Thread.onSpinWait();
                }
                transport.close();
                expect(
                        listener.endsWithin(fixture.timeouts().shortTimeout()),
                        "expected a terminal signal within 1 s of close(), but none arrived");
                listener.as("an exchange that had just started when close() was called")
                        .awaitFailure(Kind.CLOSED);
                if (server.accepted().tryAcquire()) {
                    fixture.timeouts().awaitSoon(server.ended(), "close() aborts the pending connection attempt");
                }
            }
        }
    }
}
