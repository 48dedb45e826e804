package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.describe;

import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.certification.Settings;
import dev.pinwheel.etcd.tck.chapter.PathDrivenServer.Response;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Signal;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.rule.BrokenRuleError;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.RawScript;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Repeatedly fails or cancels batches of concurrent exchanges, next to healthy exchanges that must succeed. */
public abstract class ConcurrentFailuresChapter {
    private static final String ONLY_ONE_WAITER =
            "does a failed connection attempt fail every exchange that is waiting for it?";
    private static final String RESET_GUARD = "the server reset only the other streams, so no kind of failure is "
            + "right for this one. Does the stack's flood protection close a "
            + "connection after many resets (RST_STREAM, frame type 3)? Raise that " + "limit";

    @Test
    @Certifies({Rule.T2_4, Rule.T5_2, Rule.T5_8})
    void manyRefusedConnects_endAllTheirWaiters(Fixture fixture, Settings settings) throws Exception {
        new FailureBatches(fixture, settings, fixture.transport(), Rule.T5_8, "")
                .playConnects(fixture.refusingUri("http"), exchanges -> {
                    awaitEnds(exchanges, ONLY_ONE_WAITER);
                    assertKind(Kind.CONNECT_FAILED, exchanges);
                });
    }

    /**
     * A refused connection can fail before a second exchange is waiting for it. This server instead holds its
     * connections until the whole batch has started, and then closes them.
     */
    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    @Certifies({Rule.T2_4, Rule.T5_8})
    void manyDroppedConnects_endAllTheirWaiters(String scheme, Fixture fixture, Settings settings) throws Exception {
        Semaphore mayClose = new Semaphore(0);
        RawServer dropping = fixture.plain((RawScript) _ -> {
            mayClose.acquire();
            mayClose.release();
        });
        URI target = URI.create(scheme + "://" + dropping.authority() + "/");
        Transport transport = scheme.equals("https") ? fixture.tlsTransport() : fixture.transport();
        new FailureBatches(fixture, settings, transport, Rule.T5_8, "").playConnects(target, exchanges -> {
            mayClose.release();
            awaitEnds(exchanges, ONLY_ONE_WAITER);
            mayClose.acquire();
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"LOST_BEFORE_HEAD", "LOST_IN_BODY"})
    @Certifies({Rule.T2_4, Rule.T5_2, Rule.T5_8})
    void manyLostResponses_endOnlyTheirOwnExchanges(Response response, Fixture fixture, Settings settings)
            throws Exception {
        FailureBatches batches = fixture.isOverHttp2()
                ? new FailureBatches(fixture, settings, fixture.transport(), Rule.T5_2, RESET_GUARD)
                : new FailureBatches(
                        fixture,
                        settings,
                        fixture.transport(),
                        Rule.T5_8,
                        "does one lost connection close the whole pool?");
        batches.play(response, fixture::unlimited, _ -> {}, exchanges -> {
            awaitEnds(
                    exchanges,
                    "does a failed exchange release its connection or stream, so that queued exchanges can start?");
            assertKind(Kind.CONNECTION_LOST, exchanges);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "ONLY_HEAD", "WHOLE"})
    @Certifies(Rule.T4_4)
    void manyCancellations_endOnlyTheirOwnExchanges(Response sent, Fixture fixture, Settings settings)
            throws Exception {
        String hint = fixture.isOverHttp2()
                ? "does cancel close the shared connection, at once or after many resets?"
                : "can cancel close a connection that has gone back to the pool?";
        FailureBatches batches = new FailureBatches(fixture, settings, fixture.transport(), Rule.T4_4, hint);
        Timeouts timeouts = fixture.timeouts();
        FailureBatches.Step awaitServer = exchanges -> {
            for (RecordingListener exchange : exchanges) {
                if (sent == Response.NOTHING) {
                    timeouts.await(batches.server().unanswered(), "the server sees all requests");
                } else {
                    exchange.as("one of many exchanges that are about to be cancelled")
                            .awaitHead();
                }
            }
        };
        batches.play(sent, fixture::withoutDemand, awaitServer, exchanges -> {
            exchanges.forEach(RecordingListener::cancel);
            for (RecordingListener exchange : exchanges) {
                exchange.as("one of many exchanges that were cancelled together")
                        .awaitEnd();
            }
        });
    }

    @Test
    @Certifies(Rule.T2_7)
    void manyListenersThatThrow_endOnlyTheirOwnExchanges(Fixture fixture, Settings settings) throws Exception {
        Supplier<RecordingListener> throwing = () -> fixture.unlimited().on(Signal.HEADERS, () -> {
            throw new IllegalStateException("thrown by the test");
        });
        new FailureBatches(fixture, settings, fixture.transport(), Rule.T2_7, "")
                .play(Response.WHOLE, throwing, _ -> {}, exchanges -> {
                    for (RecordingListener exchange : exchanges) {
                        exchange.as("one of many exchanges whose listeners throw from onHeaders")
                                .awaitFailure(Kind.LISTENER);
                    }
                });
    }

    private static void awaitEnds(List<RecordingListener> exchanges, String hint) throws InterruptedException {
        try {
            for (RecordingListener exchange : exchanges) {
                exchange.as("one of many exchanges that the server refused or cut off")
                        .awaitEnd();
            }
        } catch (AssertionError hung) {
            List<TransportException> failures = failuresOf(exchanges);
            String seen = failures.isEmpty()
                    ? String.valueOf(hung.getMessage())
                    : "expected all " + exchanges.size() + " exchanges to fail, but only " + failures.size()
                            + " did, and another got no terminal signal. First failure: " + failures.get(0);
            throw new BrokenRuleError(Set.of(Rule.T2_4), hint, seen, hung);
        }
    }

    /** Ignores exchanges that wrongly complete. Those violate T3.11, which the transport may have skipped. */
    private static void assertKind(Kind expected, List<RecordingListener> exchanges) {
        for (TransportException failure : failuresOf(exchanges)) {
            if (failure.kind() != expected) {
                throw new BrokenRuleError(
                        Set.of(Rule.T5_2),
                        "expected a failure of kind " + expected + ", but got " + describe(failure),
                        failure);
            }
        }
    }

    private static List<TransportException> failuresOf(List<RecordingListener> exchanges) {
        return exchanges.stream()
                .flatMap(exchange -> exchange.failure().stream())
                .toList();
    }
}
