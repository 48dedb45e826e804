package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.describeProof;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectCount;
import static dev.pinwheel.etcd.tck.server.Http2Peer.REFUSED_STREAM;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Script;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a refusal over HTTP/2 proves. A proxy may send REFUSED_STREAM for a request that it has forwarded. */
public abstract class RefusalChapter {
    private static final int LARGE = 1024 * 1024;

    private static HttpRequest large(RawServer server) {
        return Grpc.call(server.uri("/")).toBuilder().body(new byte[LARGE]).build();
    }

    private static TransportException refusal(HttpRequest request, Fixture fixture) throws InterruptedException {
        return fixture.execute(Grpc.transport(fixture), request)
                .as("a request that the server rejects with REFUSED_STREAM or GOAWAY")
                .awaitFailure(Kind.UNPROCESSED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Certifies(Rule.T5_2)
    void refusedAfterWholeRequest_provesNothing(boolean isLarge, Fixture fixture) throws Exception {
        RawServer server = Grpc.server(fixture, peer -> {
            int stream = peer.awaitRequest();
            peer.awaitBody(stream);
            peer.reset(stream, REFUSED_STREAM);
            peer.stall();
        });
        TransportException failure = refusal(isLarge ? large(server) : Grpc.call(server.uri("/")), fixture);
        expect(
                !failure.provesUnprocessed(),
                "expected provesUnprocessed() to be false for REFUSED_STREAM after the whole"
                        + " request was sent, but it was true: " + describeProof(failure));
    }

    @Test
    @Certifies(Rule.T5_2)
    void refusedBelowTheLastIdOfGoAway_provesNothing(Fixture fixture) throws Exception {
        RawServer server = Grpc.server(fixture, peer -> {
            int stream = peer.awaitRequest();
            peer.awaitBody(stream);
            peer.goAway(stream);
            peer.reset(stream, REFUSED_STREAM);
            peer.stall();
        });
        TransportException failure = refusal(Grpc.call(server.uri("/")), fixture);
        expect(
                !failure.provesUnprocessed(),
                "expected provesUnprocessed() to be false for REFUSED_STREAM on a fully sent"
                        + " stream that is not above the GOAWAY's last stream ID, but it was true: "
                        + describeProof(failure));
    }

    @Test
    @Certifies(Rule.T5_2)
    void refusedAfterPartOfOpenBody_provesNothing(Fixture fixture) throws Exception {
        RawServer server = Grpc.server(fixture, peer -> {
            peer.reset(peer.await(Frame.DATA).stream(), REFUSED_STREAM);
            peer.stall();
        });
        RecordingListener stream = fixture.execute(Grpc.transport(fixture), Grpc.stream(server.uri("/")));
        stream.exchange().send(new byte[] {1}, false);
        TransportException failure = stream.as("a stream that gets REFUSED_STREAM after part of its body was sent")
                .awaitFailure();
        expect(
                !failure.provesUnprocessed(),
                "expected provesUnprocessed() to be false for REFUSED_STREAM after part of an"
                        + " open body was sent, but it was true: " + describeProof(failure));
    }

    @Test
    @Certifies(Rule.T5_2)
    void connectionEndsBelowTheLastId_provesNothing(Fixture fixture) throws Exception {
        RawServer server = Grpc.server(fixture, peer -> {
            int stream = peer.awaitRequest();
            peer.awaitBody(stream);
            peer.goAway(stream);
        });
        RecordingListener exchange = fixture.execute(Grpc.transport(fixture), Grpc.call(server.uri("/")));
        TransportException failure = exchange.as("an unanswered stream whose connection closes after a GOAWAY")
                .awaitFailure();
        expect(
                !failure.provesUnprocessed(),
                "expected provesUnprocessed() to be false when the connection closes and the"
                        + " stream is not above the GOAWAY's last stream ID, but it was true: "
                        + describeProof(failure));
    }

    @Test
    @Certifies(Rule.T5_2)
    void goAwayBelowAnsweredStream_provesNothing(Fixture fixture) throws Exception {
        Semaphore hasHead = new Semaphore(0);
        RawServer server = Grpc.server(fixture, peer -> {
            int stream = peer.awaitRequest();
            peer.awaitBody(stream);
            peer.head(stream, 0);
            hasHead.acquire();
            peer.goAway(0);
        });
        RecordingListener exchange = fixture.execute(Grpc.transport(fixture), Grpc.call(server.uri("/")));
        exchange.as("a stream that gets response headers, then a GOAWAY, and then loses its connection")
                .awaitHead();
        hasHead.release();
        TransportException failure = exchange.awaitFailure();
        expect(
                !failure.provesUnprocessed(),
                "expected provesUnprocessed() to be false for a stream that got response headers"
                        + " before the GOAWAY, but it was true: " + describeProof(failure));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Certifies(Rule.T5_9)
    void streamAboveTheLastId_followsGoAway(boolean closesAtOnce, Fixture fixture) throws Exception {
        RawServer server = Grpc.server(fixture, peer -> {
            peer.awaitBody(peer.awaitRequest());
            peer.goAway(0);
            if (!closesAtOnce) {
                peer.stall();
            }
        });
        expect(
                refusal(Grpc.call(server.uri("/")), fixture).followsGoAway(),
                "expected followsGoAway() to be true for a stream above the GOAWAY's last stream ID,"
                        + " but it was false");
    }

    @Test
    @Certifies(
            value = Rule.T5_9,
            hint = "a gRPC server sends two GOAWAY frames, and only the second has the real last stream ID."
                    + " Handle both")
    void streamAboveTheLastIdOfSecondGoAway_followsGoAway(Fixture fixture) throws Exception {
        RawServer server = Grpc.server(fixture, peer -> {
            peer.awaitBody(peer.awaitRequest());
            peer.goAway(Integer.MAX_VALUE);
            peer.goAway(0);
            peer.stall();
        });
        expect(
                refusal(Grpc.call(server.uri("/")), fixture).followsGoAway(),
                "expected followsGoAway() to be true for a stream above the second GOAWAY's last"
                        + " stream ID, but it was false");
    }

    @Test
    @Certifies(Rule.T5_10)
    void refusedWhileBodyWaitsForWindow_isProved(Fixture fixture) throws Exception {
        RawServer server = Grpc.server(fixture, peer -> {
            peer.reset(peer.awaitRequest(), REFUSED_STREAM); // The upload is still blocked by flow control.
            peer.stall();
        });
        TransportException failure = refusal(large(server), fixture);
        expect(
                failure.provesUnprocessed(),
                "expected provesUnprocessed() to be true for REFUSED_STREAM before the body was"
                        + " fully sent, but it was false: " + describeProof(failure));
        expect(
                !failure.followsGoAway(),
                "expected followsGoAway() to be false because the server sent no GOAWAY, but it was true");
    }

    /** The server's SETTINGS arrive late, as on a slow link. It counts the excess streams, which nginx would refuse. */
    @Test
    @Certifies(Rule.T8_13)
    void burstOnNewConnection_keepsTheLimitOfStreams(Fixture fixture) throws Exception {
        Semaphore arrived = new Semaphore(0);
        AtomicInteger surplus = new AtomicInteger();
        Script limited = Http2Peer.speaking(2, peer -> {
            for (int streams = 1; ; streams++) {
                peer.awaitRequest();
                surplus.addAndGet(streams > 2 ? 1 : 0);
                arrived.release();
            }
        });
        RawServer server = fixture.closing(RawServer.plain(connection -> {
            fixture.timeouts().pause(Duration.ofMillis(150));
            limited.serve(connection);
        }));
        Transport transport = Grpc.transport(fixture);
        for (int i = 0; i < 6; i++) {
            fixture.execute(transport, Grpc.call(server.uri("/")));
        }
        fixture.timeouts()
                .await(
                        arrived,
                        6,
                        fixture.timeouts().longTimeout(),
                        "the server has received all six requests, with a limit of two streams per connection");
        expectCount(0, surplus.get(), "streams opened beyond the server's MAX_CONCURRENT_STREAMS");
    }
}
