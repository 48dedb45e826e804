package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;
import static dev.pinwheel.etcd.tck.fixture.Requests.get;

import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.certification.OverHttp1;
import dev.pinwheel.etcd.tck.certification.RealTime;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * T4.3 and T4.6: cancelling or closing while a connection is being opened. A socket that connects afterwards must be
 * closed too.
 */
public abstract class EarlyEndChapter {
    private static final int MOMENTS = 50;
    private static final Duration LATE_CONNECTS = Duration.ofMillis(100);

    private static RawServer stalling(boolean tls, Fixture fixture) {
        return fixture.server(tls, connection -> {
            connection.readRequest();
            connection.stall();
        });
    }

    /** Busy-waits for up to 2.4 ms. The delay grows quadratically, because loopback often connects within 0.2 ms. */
    private static void spinUntil(int moment) {
        long nanos = 1_000L * moment * moment;
        long started = System.nanoTime();
        while (System.nanoTime() - started < nanos) {
            Thread.onSpinWait();
        }
    }

    @ParameterizedTest
    @CsvSource({"false, 300", "true, 50"})
    @Certifies(Rule.T4_3)
    @OverHttp1
    @RealTime
    void cancelRightAfterExecute_leavesNoSocketOpen(boolean tls, int exchanges, Fixture fixture) throws Exception {
        RawServer server = stalling(tls, fixture);
        Transport transport = fixture.transportTo(server);
        List<RecordingListener> cancelled = new ArrayList<>();
        for (int i = 0; i < exchanges; i++) {
            RecordingListener listener = fixture.execute(transport, get(server.uri("/")));
            spinUntil(i % MOMENTS);
            listener.cancel();
            cancelled.add(listener);
        }
        assertAllEnded(cancelled, fixture);
        assertAllEnded(useIdleConnections(server, transport, fixture), fixture);
        assertAllClosed(server, fixture);
    }

    /**
     * Flushes the pool by sending and cancelling one request per open connection. A connection that became ready just
     * as its exchange was cancelled may legitimately be pooled. Any socket that is open afterwards has leaked.
     */
    private static List<RecordingListener> useIdleConnections(RawServer server, Transport transport, Fixture fixture)
            throws InterruptedException {
        List<RecordingListener> next = new ArrayList<>();
        for (int i = server.openConnections(); i > 0; i--) {
            String target = "/next/" + i;
            next.add(fixture.execute(transport, get(server.uri(target))));
            fixture.timeouts()
                    .await(
                            () -> server.hasSeen(target),
                            "the server receives a new request after the earlier ones were cancelled");
        }
        next.forEach(RecordingListener::cancel);
        return next;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Certifies(Rule.T4_6)
    @RealTime
    void closeRightAfterExecute_leavesNoSocketOpen(boolean tls, Fixture fixture) throws Exception {
        RawServer server = stalling(tls, fixture);
        List<RecordingListener> closed = new ArrayList<>();
        for (int moment = 0; moment < MOMENTS; moment += 5) {
            Transport transport = fixture.transportTo(server);
            for (int i = 0; i < 4; i++) {
                closed.add(fixture.execute(transport, get(server.uri("/"))));
            }
            spinUntil(moment);
            transport.close();
        }
        assertAllEnded(closed, fixture);
        assertAllClosed(server, fixture);
    }

    /** The same check without a time limit, for runs that exclude the real-time tests. */
    @Test
    @Certifies(Rule.T4_6)
    void closeRightAfterExecute_eventuallyClosesEverySocket(Fixture fixture) throws Exception {
        closeRightAfterExecute_leavesNoSocketOpen(false, fixture);
    }

    private static void assertAllEnded(List<RecordingListener> listeners, Fixture fixture) throws InterruptedException {
        for (RecordingListener listener : listeners) {
            expect(
                    listener.endsWithin(fixture.timeouts().shortTimeout()),
                    "expected a terminal signal within 1 s of cancel() or close(), but none arrived");
        }
        fixture.timeouts().pause(LATE_CONNECTS);
    }

    private static void assertAllClosed(RawServer server, Fixture fixture) throws InterruptedException {
        fixture.timeouts()
                .await(
                        () -> server.openConnections() == 0,
                        fixture.timeouts().shortTimeout(),
                        "the transport has closed every socket, including those that connected after"
                                + " cancel() or close()");
    }
}
