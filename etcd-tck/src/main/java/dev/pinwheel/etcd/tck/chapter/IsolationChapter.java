package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.describe;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectEqual;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectNotSent;
import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;

import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.certification.OverHttp1;
import dev.pinwheel.etcd.tck.certification.RealTime;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Signal;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.BlackHole;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** T5.8: a failed connection attempt fails at most one exchange, and none on other connections. */
public abstract class IsolationChapter {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration SHORT_CONNECT_TIMEOUT = Duration.ofMillis(500);

    /** The handshake of the second connection gets no response. With a limit of two, the other exchanges wait. */
    @ParameterizedTest
    @ValueSource(ints = {2, 100})
    @Certifies(Rule.T5_8)
    @OverHttp1
    @RealTime
    void unansweredHandshake_failsOneExchangeAtMost(int connections, Fixture fixture) throws Exception {
        Semaphore mayAnswer = new Semaphore(0);
        Semaphore never = new Semaphore(0);
        AtomicInteger accepted = new AtomicInteger();
        RawServer server = fixture.tls(fixture.certificates().server(), connection -> {
            if (accepted.incrementAndGet() == 2) {
                never.acquire();
            }
            while (true) {
                if (connection.readRequest().target().equals("/in-flight")) {
                    mayAnswer.acquire();
                }
                connection.write(ok("x"));
            }
        });
        Transport transport =
                fixture.transport(options -> options.tls(fixture.certificates().client())
                        .connectTimeout(fixture.timeouts().scaled(CONNECT_TIMEOUT))
                        .maxConnectionsPerEndpoint(connections));
        RecordingListener inFlight = fixture.execute(transport, get(server.uri("/in-flight")));
        fixture.timeouts().await(() -> server.hasSeen("/in-flight"), "the server receives the first request");
        List<RecordingListener> others = new ArrayList<>();
        others.add(fixture.execute(transport, get(server.uri("/stuck"))));
        fixture.timeouts().await(() -> accepted.get() == 2, "the transport opens a second connection");
        for (int i = 0; i < 4; i++) {
            others.add(fixture.execute(transport, get(server.uri("/other"))));
        }
        List<TransportException> failures = new ArrayList<>();
        for (RecordingListener other : others) {
            other.as("one of five requests started while one TLS handshake stalls")
                    .awaitEnd();
            if (!other.signals().contains(Signal.COMPLETE)) {
                failures.add(other.awaitFailure());
            }
        }
        // None fails if the stack sends the waiting exchange on another connection.
        expect(
                failures.size() <= 1,
                "expected one stalled TLS handshake to fail at most one exchange, but several failed: " + failures);
        failures.forEach(failure -> assertNotSent(Kind.CONNECT_TIMEOUT, failure));
        if (failures.isEmpty()) { // The second connection may fail only now, and must not end the exchange in flight.
            fixture.timeouts().pause(fixture.timeouts().scaled(CONNECT_TIMEOUT));
        }
        mayAnswer.release();
        expectEqual(
                "x",
                inFlight.as("an exchange on an established connection, after another connection attempt failed")
                        .awaitBody(),
                "the response body on the established connection");
    }

    private static void assertNotSent(Kind kind, TransportException failure) {
        expect(failure.kind() == kind, "expected a failure of kind " + kind + ", but got " + describe(failure));
        expectNotSent(failure, "after a connect timeout");
    }

    @Test
    @Certifies(Rule.T5_8)
    @OverHttp1
    @RealTime
    void unansweredConnect_leavesOpenConnectionAlone(Fixture fixture) throws Exception {
        BlackHole server = fixture.closing(BlackHole.open());
        Transport transport = fixture.transport(
                options -> options.connectTimeout(fixture.timeouts().scaled(SHORT_CONNECT_TIMEOUT)));
        RecordingListener inFlight = fixture.execute(transport, get(server.uri()));
        ServerConnection open = server.accept();
        open.readRequest();
        Assumptions.assumeTrue(server.fill(), "this operating system cannot simulate an unanswered TCP connect");
        RecordingListener late = fixture.execute(transport, get(server.uri()));
        assertNotSent(
                Kind.CONNECT_TIMEOUT,
                late.as("a request whose TCP connect outlasts connectTimeout").awaitFailure());
        open.write(ok("x"));
        inFlight.as("an exchange on an established connection, after another connection attempt failed")
                .awaitBody("x");
    }

    @Test
    @Certifies(Rule.T5_8)
    @OverHttp1
    void refusedConnect_leavesOpenConnectionAlone(Fixture fixture) throws Exception {
        Semaphore mayAnswer = new Semaphore(0);
        RawServer server = fixture.plain(connection -> {
            connection.readRequest();
            mayAnswer.acquire();
            connection.write(ok("x"));
            connection.stall();
        });
        URI uri = server.uri("/");
        Transport transport = fixture.transport();
        RecordingListener inFlight = fixture.execute(transport, get(uri));
        fixture.timeouts().await(() -> server.hasSeen("/"), "the server receives the first request");
        server.refuse();
        fixture.execute(transport, get(uri))
                .as("a request that needs a new connection, which the server refuses")
                .awaitFailure();
        mayAnswer.release();
        inFlight.as("an exchange on an established connection, after another connection attempt failed")
                .awaitBody("x");
    }
}
