package dev.pinwheel.etcd.transport.jetty;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Requests;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.client.Request;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a server that lowers its stream limit just after Jetty's pool has assigned the connection to a request (T7.1).
 */
class LoweredStreamLimitTest {
    private final Semaphore begun = new Semaphore(0);
    private final CompletableFuture<Boolean> lowered = new CompletableFuture<>();
    private final Semaphore refused = new Semaphore(0);
    private final Semaphore mayMakeRoom = new Semaphore(0);
    private final List<String> paths = new CopyOnWriteArrayList<>();
    private final Fixture fixture = JettyFixtures.fixture(new JettyTransportFactory().customize(client -> {
        client.getRequestListeners().addBeginListener(this::awaitLowerLimit);
        client.getRequestListeners().addFailureListener((_, _) -> refused.release());
    }));
    private final Transport transport =
            fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE).maxConnectionsPerEndpoint(1));

    @AfterEach
    void close() {
        fixture.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 0})
    void requestBeyondLoweredLimit_waitsAndIsSentOnce(int limit) throws Exception {
        RawServer server = serverWithOpenStream(limit);
        RecordingListener late = fixture.execute(transport, Requests.put(server.uri("/late"), "body"));
        awaitRefusal();

        mayMakeRoom.release();

        late.awaitBody("body");
        assertThat(paths).containsExactly("/late");
    }

    @Test
    void openRequestBeyondLoweredLimit_keepsItsParts() throws Exception {
        RawServer server = serverWithOpenStream(0);
        RecordingListener late = fixture.execute(
                transport,
                HttpRequest.builder("POST", server.uri("/late")).openBody().build());
        late.exchange().send("a".getBytes(US_ASCII), false);
        refused.drainPermits();
        late.awaitUntil(() -> refused.availablePermits() >= 2, "Jetty refuses a copy that has the part");

        mayMakeRoom.release();
        late.exchange().send("b".getBytes(US_ASCII), true);

        late.awaitBody("ab");
    }

    @Test
    void cancelBeyondLoweredLimit_requestNeverArrives() throws Exception {
        RawServer server = serverWithOpenStream(1);
        RecordingListener late = fixture.execute(transport, Requests.put(server.uri("/late"), "body"));
        awaitRefusal();

        late.cancel();

        late.awaitFailure(Kind.CANCELLED);
        mayMakeRoom.release();
        fixture.execute(transport, Requests.put(server.uri("/next"), "x")).awaitBody("x");
        assertThat(paths).containsExactly("/next");
    }

    private void awaitRefusal() throws InterruptedException {
        fixture.timeouts().await(refused, "Jetty refuses to open the stream");
    }

    /**
     * Blocks the "/late" request until the limit is lowered. The request already has a connection, but no stream yet.
     */
    private void awaitLowerLimit(Request request) {
        if (request.getPath().equals("/late")) {
            begun.release();
            lowered.orTimeout(JettyFixtures.LONG_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
        }
    }

    private RawServer serverWithOpenStream(int laterLimit) throws InterruptedException {
        RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
            int first = peer.awaitRequest();
            peer.head(first, 0);
            begun.acquire();
            peer.send(Frame.ofSetting(Frame.MAX_CONCURRENT_STREAMS, laterLimit));
            peer.awaitPingAck();
            lowered.complete(true);
            mayMakeRoom.acquire();
            peer.send(Frame.ofSetting(Frame.MAX_CONCURRENT_STREAMS, 1));
            peer.data(first, Http2Peer.END_STREAM, "");
            while (true) {
                int stream = peer.awaitRequest();
                paths.add(peer.path(stream));
                byte[] body = peer.awaitBody(stream);
                peer.head(stream, 0);
                peer.data(stream, Http2Peer.END_STREAM, body);
            }
        }));
        fixture.execute(transport, Requests.get(server.uri("/first"))).awaitHead();
        return server;
    }
}
