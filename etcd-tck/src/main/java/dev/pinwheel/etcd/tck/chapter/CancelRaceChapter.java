package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;
import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;

import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.certification.RealTime;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Signal;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * T2.4, T2.6 and T4.2: a cancellation at the end of a response. The exchange may be cancelled or complete, but exactly
 * one terminal signal follows.
 */
public abstract class CancelRaceChapter {
    private static final int MOMENTS = 100;
    private static final int ROUNDS_TO_MEASURE = 20;
    private static final Duration WHOLE_RESPONSE_ARRIVES = Duration.ofMillis(50);

    /** Enough for thousands of exchanges, or fewer if the machine is busy. */
    private static final Duration RACING = Duration.ofSeconds(1);

    private static void assertOneEnd(RecordingListener listener, Fixture fixture) throws InterruptedException {
        if (!listener.endsWithin(fixture.timeouts().shortTimeout())) {
            listener.as("an exchange that was cancelled near the end of its response")
                    .awaitEnd(); // Keep waiting, to distinguish a lost signal from a late one.
        }
        expect(
                listener.signals().stream().filter(Signal::isTerminal).count() == 1,
                "expected exactly one terminal signal, but the signals were " + listener.signals());
    }

    @Test
    @Certifies({Rule.T2_4, Rule.T4_2})
    @RealTime
    void cancelWhileWholeResponseWaitsForDemand_endsOnce(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        RecordingListener listener = fixture.get(server, fixture.withoutDemand());
        listener.as("a response whose listener has requested no data").awaitHead();
        fixture.timeouts().pause(WHOLE_RESPONSE_ARRIVES);
        listener.cancel();
        assertOneEnd(listener, fixture);
        listener.as("an exchange that was cancelled while its body was still waiting for demand")
                .awaitFailure(Kind.CANCELLED);
    }

    @ParameterizedTest
    @EnumSource(names = {"HEADERS", "DATA", "COMPLETE"})
    @Certifies({Rule.T2_4, Rule.T2_6})
    void cancelInsideSignalOfWholeResponse_endsOnce(Signal signal, Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        RecordingListener listener = fixture.unlimited();
        listener.on(signal, () -> {
            LockSupport.parkNanos(WHOLE_RESPONSE_ARRIVES.toNanos());
            listener.cancel();
        });
        fixture.get(server, listener);
        assertOneEnd(listener, fixture);
    }

    @Test
    @Certifies({Rule.T2_4, Rule.T4_2})
    @RealTime
    void cancelNearEndOfResponse_endsOnce(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        Transport transport = fixture.transport();
        long nanos = nanosOfAnExchange(transport, server, fixture);
        long started = System.nanoTime();
        for (int i = 0; System.nanoTime() - started < RACING.toNanos(); i++) {
            fixture.execute(transport, get(server.uri("/")))
                    .as("an ordinary request between cancellations")
                    .awaitEnd(); // So that there may be a connection to reuse.
            RecordingListener listener = fixture.execute(transport, get(server.uri("/")));
            long cancelAt = System.nanoTime() + 2 * nanos * (i % MOMENTS) / MOMENTS;
            while (System.nanoTime() < cancelAt) {
                Thread.onSpinWait();
            }
            listener.cancel();
            assertOneEnd(listener, fixture);
        }
    }

    private static long nanosOfAnExchange(Transport transport, RawServer server, Fixture fixture)
            throws InterruptedException {
        long shortest = Long.MAX_VALUE;
        for (int i = 0; i < ROUNDS_TO_MEASURE; i++) {
            long started = System.nanoTime();
            fixture.execute(transport, get(server.uri("/")))
                    .as("a warm-up request")
                    .awaitBody();
            shortest = Math.min(shortest, System.nanoTime() - started);
        }
        return shortest;
    }
}
