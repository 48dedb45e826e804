package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.server.Http2Peer.REFUSED_STREAM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
        return fixture.execute(Grpc.transport(fixture), request).awaitFailure(Kind.UNPROCESSED);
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
        assertFalse(
                refusal(isLarge ? large(server) : Grpc.call(server.uri("/")), fixture)
                        .provesUnprocessed(),
                "provesUnprocessed");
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
        assertFalse(refusal(Grpc.call(server.uri("/")), fixture).provesUnprocessed(), "provesUnprocessed");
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
        assertFalse(stream.awaitFailure().provesUnprocessed(), "provesUnprocessed");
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
        assertFalse(exchange.awaitFailure().provesUnprocessed(), "provesUnprocessed");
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
        exchange.awaitHead();
        hasHead.release();
        assertFalse(exchange.awaitFailure().provesUnprocessed(), "provesUnprocessed");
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
        assertTrue(refusal(Grpc.call(server.uri("/")), fixture).followsGoAway(), "followsGoAway");
    }

    @Test
    @Certifies(value = Rule.T5_9, hint = "a gRPC server names the last id only in its second GOAWAY: read both")
    void streamAboveTheLastIdOfSecondGoAway_followsGoAway(Fixture fixture) throws Exception {
        RawServer server = Grpc.server(fixture, peer -> {
            peer.awaitBody(peer.awaitRequest());
            peer.goAway(Integer.MAX_VALUE);
            peer.goAway(0);
            peer.stall();
        });
        assertTrue(refusal(Grpc.call(server.uri("/")), fixture).followsGoAway(), "followsGoAway");
    }

    @Test
    @Certifies(Rule.T5_10)
    void refusedWhileBodyWaitsForWindow_isProved(Fixture fixture) throws Exception {
        RawServer server = Grpc.server(fixture, peer -> {
            peer.reset(peer.awaitRequest(), REFUSED_STREAM); // Before it has widened a window.
            peer.stall();
        });
        TransportException failure = refusal(large(server), fixture);
        assertTrue(failure.provesUnprocessed(), "provesUnprocessed");
        assertFalse(failure.followsGoAway(), "followsGoAway");
    }

    /** As nginx does, the server refuses what is beyond its limit. Its settings are late, as over a long distance. */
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
        fixture.timeouts().await(arrived, 6, fixture.timeouts().longTimeout(), "all requests have arrived");
        assertEquals(0, surplus.get(), "streams beyond the limit");
    }
}
