package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectEqual;
import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.answeringOnce;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static dev.pinwheel.etcd.tck.server.Scripts.silent;

import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Signal;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** T2.7: listeners that throw. */
public abstract class ListenerErrorChapter {

    @ParameterizedTest
    @EnumSource(names = {"START", "HEADERS", "DATA"})
    @Certifies(Rule.T2_7)
    void listenerThrows_failsWithItsError(Signal signal, Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("x")));
        Transport transport = fixture.transport();
        AssertionError thrown = new AssertionError("from " + signal);
        RecordingListener listener = fixture.unlimited().on(signal, () -> {
            throw thrown;
        });
        fixture.execute(transport, get(server.uri("/")), listener);
        listener.as("an exchange whose listener throws on the " + signal + " signal")
                .awaitFailure(Kind.LISTENER);
        expectEqual(thrown, listener.awaitFailure().getCause(), "the cause of the LISTENER failure");
        fixture.execute(transport, get(server.uri("/")))
                .as("the next request after another exchange's listener threw on the " + signal + " signal")
                .awaitBody("x");
    }

    @ParameterizedTest
    @EnumSource(names = {"COMPLETE", "FAILURE"})
    @Certifies({Rule.T2_4, Rule.T2_7})
    void listenerThrowsInTerminalSignal_isIgnored(Signal signal, Fixture fixture) throws Exception {
        RawServer server = fixture.plain(signal == Signal.COMPLETE ? answering(ok("x")) : answeringOnce("HTTP/1.1"));
        Transport transport = fixture.transport();
        RecordingListener other =
                fixture.execute(transport, get(fixture.plain(silent()).uri("/")));
        RecordingListener listener = fixture.unlimited().on(signal, () -> {
            throw new IllegalStateException("from " + signal);
        });
        fixture.execute(transport, get(server.uri("/")), listener);
        listener.as("an exchange whose listener throws on the " + signal + " signal")
                .awaitEnd();
        fixture.timeouts().pause(Duration.ofMillis(100));
        expectEqual(
                signal,
                listener.signals().getLast(),
                "the last signal, after the listener threw from its terminal callback,");
        expect(
                !other.isEnded(),
                "expected a listener's exception not to affect other exchanges, but an unrelated exchange ended");
        RawServer next = fixture.plain(answering(ok("x")));
        fixture.execute(transport, get(next.uri("/")))
                .as("the next request after another exchange's listener threw on the " + signal + " signal")
                .awaitBody("x");
    }

    /**
     * Uses a limit of one connection, so that the next exchange hangs if the failed one leaks its permit. The body
     * spans several chunks, so reusing the connection too early corrupts the next response.
     */
    @ParameterizedTest
    @EnumSource
    @Certifies(Rule.T2_7)
    void listenerThrows_losesNoConnection(Signal signal, Fixture fixture) throws Exception {
        String body = "x".repeat(200_000);
        RawServer server = fixture.plain(connection -> {
            while (connection.readRequest().target().equals("/")) {
                connection.write(ok(body));
            }
            connection.write("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nx");
        });
        Transport limited = fixture.transport(options -> options.maxConnectionsPerEndpoint(1));
        String target = signal == Signal.FAILURE ? "/broken" : "/";
        for (int i = 0; i < 3; i++) {
            RecordingListener listener = fixture.unlimited().on(signal, () -> {
                throw new IllegalStateException("from " + signal);
            });
            fixture.execute(limited, get(server.uri(target)), listener)
                    .as("an exchange whose listener throws on the " + signal + " signal")
                    .awaitEnd();
            fixture.execute(limited, get(server.uri("/")))
                    .as("the next request after another exchange's listener threw on the " + signal
                            + " signal, with a limit of one connection")
                    .awaitBody(body);
        }
        fixture.timeouts()
                .await(
                        () -> server.openConnections() <= 1,
                        fixture.timeouts().shortTimeout(),
                        "at most one connection remains open after several listeners threw");
    }
}
