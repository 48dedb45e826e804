package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;
import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.answeringAndStalling;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;

import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.certification.OverHttp1;
import dev.pinwheel.etcd.tck.certification.RealTime;
import dev.pinwheel.etcd.tck.fixture.DaemonThread;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.rule.BrokenRuleError;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.net.URI;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** T2.8: exchanges on the caller's thread. */
public abstract class CallerChapter {

    @Test
    @Certifies(Rule.T2_8)
    void executeOnCaller_signalsOnCallerBeforeItReturns(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x".repeat(200_000))));
        RecordingListener listener = fixture.unlimited();
        fixture.transport().executeOnCaller(get(server.uri("/")), listener);
        expect(
                listener.isEnded(),
                "expected executeOnCaller() to return only after the terminal signal, but it returned earlier");
        expect(
                Set.of(Thread.currentThread()).equals(Set.copyOf(listener.threads())),
                "expected all signals on the thread that called executeOnCaller(), but they ran on "
                        + Set.copyOf(listener.threads()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nabc"})
    @Certifies(Rule.T2_8)
    @RealTime
    void interruptedCaller_endsExchange(String response, Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answeringAndStalling(response));
        RecordingListener listener = fixture.unlimited();
        Thread caller = call(fixture.transport(), server.uri("/"), listener);
        fixture.timeouts().await(() -> !server.requests().isEmpty(), "the server sees the request");
        caller.interrupt();
        assertEndsSoon(listener, caller, fixture);
        fixture.timeouts()
                .awaitSoon(
                        server.ended(),
                        "the server sees the interrupted exchange's connection close or its stream reset");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Certifies({Rule.T2_8, Rule.T7_1})
    @OverHttp1
    @RealTime
    void callWaitingForConnection_canBeCancelledOrInterrupted(boolean byInterruption, Fixture fixture)
            throws Exception {
        Semaphore mayAnswer = new Semaphore(0);
        RawServer server = fixture.plain(connection -> {
            while (true) {
                connection.readRequest();
                mayAnswer.acquire();
                connection.write(ok("x"));
            }
        });
        Transport limited = fixture.transport(options -> options.maxConnectionsPerEndpoint(1));
        RecordingListener holder = fixture.execute(limited, get(server.uri("/holder")));
        fixture.timeouts()
                .await(
                        () -> server.hasSeen("/holder"),
                        "the server receives the request that occupies the only allowed connection");
        RecordingListener waiter = fixture.unlimited();
        Thread caller = call(limited, server.uri("/waiter"), waiter);
        fixture.timeouts().await(() -> !waiter.signals().isEmpty(), "executeOnCaller() calls onStart");
        fixture.timeouts().pause(Duration.ofMillis(100)); // So that the call waits for the connection.
        if (byInterruption) {
            caller.interrupt();
        } else {
            waiter.cancel();
        }
        assertEndsSoon(waiter, caller, fixture);
        mayAnswer.release(2);
        holder.as("the exchange that held the only connection while a queued call was aborted")
                .awaitBody("x");
        fixture.execute(limited, get(server.uri("/next")))
                .as("a new request after a queued call was aborted")
                .awaitBody("x");
        expect(
                !server.hasSeen("/waiter"),
                "expected a call that was cancelled or interrupted while queued never to be sent,"
                        + " but the server received it");
    }

    private static Thread call(Transport transport, URI uri, RecordingListener listener) {
        Thread caller = DaemonThread.start("tck-caller", () -> transport.executeOnCaller(get(uri), listener));
        return caller;
    }

    /** Blames only T2.8, because a call that hangs here says nothing about the connection limit (T7.1). */
    private static void assertEndsSoon(RecordingListener listener, Thread caller, Fixture fixture)
            throws InterruptedException {
        try {
            expect(
                    listener.endsWithin(fixture.timeouts().shortTimeout()),
                    "expected a terminal signal within 1 s of the cancellation or interrupt, but none arrived");
            listener.as("an executeOnCaller() call that was cancelled or interrupted")
                    .awaitFailure(Kind.CANCELLED);
            caller.join(fixture.timeouts().shortTimeout().toMillis());
            expect(
                    !caller.isAlive(),
                    "expected executeOnCaller() to return after the terminal signal, but it was still blocked");
        } catch (AssertionError failed) {
            throw new BrokenRuleError(Set.of(Rule.T2_8), String.valueOf(failed.getMessage()), failed);
        }
    }
}
