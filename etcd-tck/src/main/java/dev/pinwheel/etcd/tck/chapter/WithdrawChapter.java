package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.describeProof;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Requests;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.Host;
import dev.pinwheel.etcd.tck.server.Http2Limits;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.ReceivedRequest;
import dev.pinwheel.etcd.tck.server.Script;
import dev.pinwheel.etcd.tck.server.Scripts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** T4.7: {@code withdraw} races with sending the request. The state matrix tests it in each steady state. */
public abstract class WithdrawChapter {
    private static final int ROUNDS = 150;
    private static final long MIN_DELAY_NANOS = 1_000;
    private static final long MAX_DELAY_NANOS = 5_000_000;
    private static final Duration TIME_TO_SEND = Duration.ofMillis(2);
    private static final Http2Limits.Settings ONE_STREAM = new Http2Limits.Settings(65_535, 1);

    @ParameterizedTest
    @EnumSource
    @Certifies(Rule.T4_7)
    void withdrawAsConnectionIsAcquired_isTrueOnlyIfNothingIsSent(Mode mode, Fixture fixture) throws Exception {
        race(mode, false, fixture);
    }

    @ParameterizedTest
    @EnumSource
    @Certifies(Rule.T4_7)
    void withdrawAsRequestLeavesQueue_isTrueOnlyIfNothingIsSent(Mode mode, Fixture fixture) throws Exception {
        race(mode, true, fixture);
    }

    private static void race(Mode mode, boolean isQueued, Fixture fixture) throws InterruptedException {
        Transport transport =
                mode.transport(fixture, options -> isQueued ? options.maxConnectionsPerEndpoint(1) : options);
        Set<String> arrived = ConcurrentHashMap.newKeySet();
        RawServer server = fixture.closing(server(mode, arrived));
        List<String> withdrawn = new ArrayList<>();
        long delay = MIN_DELAY_NANOS;
        for (int round = 0; round < ROUNDS; round++) {
            List<RecordingListener> ahead =
                    isQueued ? List.of(mode.execute(fixture, transport, put(server, "/ahead"))) : List.of();
            RecordingListener subject = mode.execute(fixture, transport, put(server, "/" + round));
            spin(delay);
            // The delay grows after a success and shrinks after a failure, so it converges on the moment of sending.
            if (subject.exchange().withdraw()) {
                withdrawn.add("/" + round);
                fixture.timeouts().pause(round % 3 == 0 ? Duration.ZERO : TIME_TO_SEND);
                subject.cancel();
                TransportException failure = subject.as(
                                "a request that must never be sent because withdraw() returned true, "
                                        + "and that was then cancelled")
                        .awaitFailure();
                expect(
                        failure.provesUnprocessed(),
                        "expected provesUnprocessed() to be true after withdraw() returned true, but it was false: "
                                + describeProof(failure));
                delay = Math.min(delay * 3 / 2, MAX_DELAY_NANOS);
            } else {
                subject.as("a request that must continue unchanged because withdraw() returned false")
                        .awaitBody("x");
                delay = Math.max(delay * 3 / 4, MIN_DELAY_NANOS);
            }
            for (RecordingListener other : ahead) {
                other.as("the exchange ahead of the one on which withdraw() was called")
                        .awaitBody("x");
            }
        }
        mode.execute(fixture, transport, put(server, "/last"))
                .as("a new request after many withdraw() calls on other exchanges")
                .awaitBody("x");
        List<String> sent = withdrawn.stream().filter(arrived::contains).toList();
        expect(
                sent.isEmpty(),
                "expected no request to be sent if withdraw() returned true, but the server received " + sent);
    }

    /** Records each request as soon as its headers arrive. */
    private static RawServer server(Mode mode, Set<String> arrived) {
        Script script = connection -> {
            while (true) {
                ReceivedRequest head = connection.readHead();
                arrived.add(head.target());
                connection.readBody(head);
                connection.write(Scripts.ok("x"));
            }
        };
        return mode.isHttp2()
                ? RawServer.plain(
                        Host.IPV4,
                        script,
                        new Http2Limits(ONE_STREAM.window(), ONE_STREAM, Integer.MAX_VALUE, ONE_STREAM))
                : RawServer.plain(script);
    }

    private static HttpRequest put(RawServer server, String path) {
        return Requests.request("PUT", server.uri(path), Headers.of(RawServer.UNBUFFERED, "1"), "value");
    }

    /** Busy-waits, because parking the thread is too coarse. */
    private static void spin(long nanos) {
        long started = System.nanoTime();
        while (System.nanoTime() - started < nanos) {
            Thread.onSpinWait();
        }
    }
}
