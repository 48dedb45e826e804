package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.describe;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectEqual;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectMaybeSent;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectNotSent;
import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.answeringAndStalling;
import static dev.pinwheel.etcd.tck.server.Scripts.answeringOnce;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static dev.pinwheel.etcd.tck.server.Scripts.silent;

import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.certification.OverHttp1;
import dev.pinwheel.etcd.tck.certification.RealTime;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.net.URI;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** T5 over plain TCP: what went wrong, and whether the request was sent. */
public abstract class FailureChapter {

    @Test
    @Certifies(Rule.T5_1)
    void failure_hasCauseFromStack(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answeringOnce(""));
        Transport transport = fixture.transport();
        expect(
                fixture.execute(transport, get(fixture.refusingUri("http")))
                                .as("a request to a port that refuses connections")
                                .awaitFailure()
                                .getCause()
                        != null,
                "expected the failure for a refused connection to have a cause, but getCause() returned null");
        expect(
                fixture.execute(transport, get(server.uri("/")))
                                .as("a request that the server reads and then drops without responding")
                                .awaitFailure()
                                .getCause()
                        != null,
                "expected the failure for a lost connection to have a cause, but getCause() returned null");
    }

    @Test
    @Certifies(Rule.T5_2)
    void refusedConnect_failsWithConnectFailed(Fixture fixture) throws Exception {
        fixture.execute(fixture.transport(), get(fixture.refusingUri("http")))
                .as("a request to a port that refuses connections")
                .awaitFailure(Kind.CONNECT_FAILED);
    }

    @Test
    @Certifies(Rule.T5_2)
    void unknownHost_failsWithConnectFailed(Fixture fixture) throws Exception {
        // The trailing dot keeps a search domain with a wildcard record from completing the name.
        URI unknown = URI.create("http://no-such-host.invalid.:2379/");
        fixture.execute(fixture.transport(), get(unknown))
                .as("a request to a hostname that does not resolve")
                .awaitFailure(Kind.CONNECT_FAILED);
    }

    @Test
    @Certifies(Rule.T5_2)
    @RealTime
    void unansweredConnect_failsWithConnectTimeout(Fixture fixture) throws Exception {
        URI unanswered = fixture.unansweredUri();
        Transport transport = fixture.transport(options -> options.connectTimeout(Duration.ofMillis(300)));
        fixture.execute(transport, get(unanswered))
                .as("a request whose TCP connect outlasts connectTimeout")
                .awaitFailure(Kind.CONNECT_TIMEOUT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Certifies(Rule.T5_2)
    void endBeforeHead_failsWithConnectionLost(boolean reset, Fixture fixture) throws Exception {
        RawServer server = fixture.plain(connection -> {
            connection.readRequest();
            if (reset) {
                connection.reset();
            }
        });
        fixture.execute(fixture.transport(), put(server.uri("/"), "value=x"))
                .as("a request that the server reads and then drops without responding")
                .awaitFailure(Kind.CONNECTION_LOST);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SSH-2.0-OpenSSH_9.2\r\n\r\n",
                "HTTP/1.1 abc OK\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: -5\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nxx",
            })
    @Certifies(Rule.T5_2)
    @OverHttp1
    void malformedResponse_failsWithProtocol(String response, Fixture fixture) throws Exception {
        assertFailsWithProtocol(response, fixture);
    }

    @Test
    @Certifies(
            value = Rule.T5_2,
            hint = "the client never asks for an upgrade, so fail a 101 response with kind PROTOCOL"
                    + " and close its connection")
    @OverHttp1
    void switchOfProtocols_failsWithProtocol(Fixture fixture) throws Exception {
        assertFailsWithProtocol(
                "HTTP/1.1 101 Switching Protocols\r\nUpgrade: x\r\nConnection: upgrade\r\n\r\n", fixture);
    }

    private static void assertFailsWithProtocol(String response, Fixture fixture) throws InterruptedException {
        RawServer server = fixture.plain(answeringAndStalling(response));
        fixture.get(server)
                .as("the invalid response " + response.lines().toList())
                .awaitFailure(Kind.PROTOCOL);
        fixture.timeouts().awaitSoon(server.ended(), "the transport closes the failed exchange's connection");
    }

    /**
     * Some stacks report a malformed chunk as the end of the stream. Both kinds mean the same to a caller: the server
     * may have acted, and the response is lost.
     */
    @Test
    @Certifies(Rule.T5_2)
    @OverHttp1
    void malformedChunk_failsWithProtocolOrConnectionLost(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(
                answeringAndStalling("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\nabc\r\n0\r\n\r\n"));
        TransportException failure =
                fixture.get(server).as("a response with a malformed chunk size").awaitFailure();
        expect(
                Set.of(Kind.PROTOCOL, Kind.CONNECTION_LOST).contains(failure.kind()),
                "expected kind PROTOCOL or CONNECTION_LOST for a malformed chunk size, but got " + describe(failure));
    }

    @Test
    @Certifies(Rule.T5_2)
    @OverHttp1
    void endlessHead_failsWithProtocol(Fixture fixture) throws Exception {
        String line = "X-Filler: " + "x".repeat(1000) + "\r\n";
        RawServer server = fixture.plain(connection -> {
            connection.readRequest();
            connection.write("HTTP/1.1 200 OK\r\n");
            while (true) {
                connection.write(line);
            }
        });
        fixture.get(server).as("a response whose headers never end").awaitFailure(Kind.PROTOCOL);
    }

    @ParameterizedTest
    @ValueSource(ints = {301, 302, 307, 400, 401, 403, 404, 407, 408, 412, 421, 429, 500, 503, 599})
    @Certifies(Rule.T5_4)
    void anyStatus_completes(int status, Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering("HTTP/1.1 " + status + " Any\r\n"
                + "WWW-Authenticate: Basic realm=\"x\"\r\nProxy-Authenticate: Basic realm=\"x\"\r\n"
                + "Content-Length: 2\r\n\r\nhm"));
        RecordingListener listener = fixture.execute(fixture.transport(), put(server.uri("/"), "value=x"));
        listener.as("a response with status " + status).awaitBody("hm");
        expectEqual(status, listener.awaitHead().status(), "the response status");
    }

    @Test
    @Certifies(Rule.T5_3)
    void receivedRequest_isNeverReportedAsNotSent(Fixture fixture) throws Exception {
        RawServer gone = fixture.plain(answeringOnce(""));
        RawServer silent = fixture.plain(silent());
        Transport transport = fixture.transport();
        RecordingListener lost = fixture.execute(transport, put(gone.uri("/"), "value=1"));
        RecordingListener cancelled = fixture.execute(transport, put(silent.uri("/"), "value=1"));
        RecordingListener closed = fixture.execute(transport, put(silent.uri("/"), "value=2"));
        fixture.timeouts().await(() -> silent.requests().size() == 2, "the server sees both requests");
        lost.as("a request that the server reads and then drops without responding")
                .awaitFailure();
        cancelled.cancel();
        cancelled
                .as("a request that was cancelled after the server received it")
                .awaitFailure();
        transport.close();
        expectMaybeSent(lost.awaitFailure(), "when the connection is lost after the server received the request");
        expectMaybeSent(cancelled.awaitFailure(), "when cancel() is called after the server received the request");
        if (closed.endsWithin(fixture.timeouts().scaled(Duration.ofSeconds(3)))) { // If not, T4.6 is broken.
            expectMaybeSent(
                    closed.as("an exchange that was open when close() was called")
                            .awaitFailure(),
                    "when close() is called after the server received the request");
        }
    }

    @Test
    @Certifies(Rule.T5_3)
    void serverEndsAtAnyMoment_notSentMeansNotReceived(Fixture fixture) throws Exception {
        Transport transport = fixture.transport();
        for (int moment = 0; moment < 60; moment++) {
            int spins = moment * 500;
            boolean reset = moment % 3 == 0;
            RawServer server = fixture.plain(connection -> {
                connection.readRequest();
                connection.write(ok("x"));
                for (int spin = spins; spin > 0; spin--) {
                    Thread.onSpinWait();
                }
                if (reset) {
                    connection.reset();
                }
                if (spins % 1_000 == 0) {
                    connection.readRequest();
                }
            });
            fixture.execute(transport, get(server.uri("/")))
                    .as("a warm-up request")
                    .awaitEnd();
            RecordingListener second = fixture.execute(transport, put(server.uri("/second"), "value=" + moment));
            second.as("a request sent just as the server closes the pooled connection")
                    .awaitEnd();
            boolean seen = server.hasSeen("/second");
            expect(
                    !seen || second.body().equals("x") || !second.awaitFailure().requestNotSent(),
                    "expected requestNotSent() to be false for a request that the server received, but it was true");
            server.close();
        }
    }

    @Test
    @Certifies(Rule.T5_3)
    @OverHttp1
    void cancelledWhileWaiting_isReportedAsNotSent(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(silent());
        Transport limited = fixture.transport(options -> options.maxConnectionsPerEndpoint(1));
        fixture.execute(limited, get(server.uri("/holder")));
        fixture.timeouts()
                .await(
                        () -> server.hasSeen("/holder"),
                        "the server receives the request that occupies the only allowed connection");
        RecordingListener waiter = fixture.execute(limited, put(server.uri("/waiter"), "value=1"));
        waiter.cancel();
        expectNotSent(
                waiter.as("a request that was cancelled while waiting for a connection")
                        .awaitFailure(),
                "for a request that was cancelled while waiting for a connection");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ws://127.0.0.1:1/", "ftp://127.0.0.1/", "mailto:a@b", "/relative", "file:///etc/hosts"})
    @Certifies(Rule.T5_2)
    void uriThatIsNotHttp_failsWithOther(String uri, Fixture fixture) throws Exception {
        RecordingListener listener = fixture.execute(fixture.transport(), get(URI.create(uri)));
        listener.as("the non-HTTP URI " + uri).awaitFailure(Kind.OTHER);
        expectNotSent(listener.awaitFailure(), "for the non-HTTP URI " + uri);
    }
}
