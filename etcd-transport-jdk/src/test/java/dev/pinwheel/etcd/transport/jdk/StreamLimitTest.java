package dev.pinwheel.etcd.transport.jdk;

import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.config;
import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.post;
import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Script;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the client respects the server's MAX_CONCURRENT_STREAMS. */
class StreamLimitTest {
    /** Allows one stream, and never finishes a response. */
    private static final Script ONE_OPEN_STREAM = Http2Peer.speaking(1, peer -> {
        while (true) {
            peer.head(peer.awaitRequest(), 0);
        }
    });

    @Test
    @Tag("real-time")
    void noStreamsAllowed_costsOneConnection() throws Exception {
        try (RawServer server = RawServer.plain(Http2Peer.speaking(0, Http2Peer::stall));
                Transport transport = new JdkTransport(config().connectTimeout(Duration.ofSeconds(1))
                        .maxConnectionsPerEndpoint(20)
                        .build())) {
            TransportException failure = start(transport, post(server)).awaitFailure(Kind.CONNECT_TIMEOUT);
            assertThat(failure).hasMessageContaining("MAX_CONCURRENT_STREAMS is 0");
            assertThat(server.accepted().availablePermits()).isEqualTo(1);
            await().until(() -> server.openConnections() == 0);
        }
    }

    @Test
    void streamsAllowedLater_requestUsesTheSameConnection() throws Exception {
        try (RawServer server = RawServer.plain(Http2Peer.speaking(0, peer -> {
                    peer.send(new Frame(Frame.PING, 0, Frame.CONNECTION, new byte[Long.BYTES]));
                    peer.await(Frame.PING);
                    peer.send(Frame.ofSetting(Frame.MAX_CONCURRENT_STREAMS, 1));
                    JdkFixtures.answerAll(peer);
                }));
                Transport transport = JdkFixtures.transport()) {
            start(transport, post(server)).awaitBody("");
            assertThat(server.accepted().availablePermits()).isEqualTo(1);
        }
    }

    @Test
    void waitingRequestMovesToFirstConnection_secondConnectionIsKept() throws Exception {
        Semaphore handshakes = new Semaphore(1);
        try (RawServer server = RawServer.plain(connection -> {
                    handshakes.acquire();
                    ONE_OPEN_STREAM.serve(connection);
                });
                Transport transport = JdkFixtures.transport()) {
            RecordingListener first = start(transport, post(server));
            first.awaitHead();
            RecordingListener waiting = start(transport, post(server));
            await().until(handshakes::hasQueuedThreads);
            first.cancel();
            waiting.awaitHead();

            handshakes.release(2);
            start(transport, post(server)).awaitHead();

            assertThat(server.accepted().availablePermits()).isEqualTo(2);
        }
    }

    @Test
    void waitingRequestIsCancelled_secondConnectionIsAbandoned() throws Exception {
        // T4.3
        Semaphore handshakes = new Semaphore(1);
        try (RawServer server = RawServer.plain(connection -> {
                    if (handshakes.tryAcquire()) {
                        ONE_OPEN_STREAM.serve(connection);
                    } else {
                        connection.stall();
                    }
                });
                Transport transport = JdkFixtures.transport()) {
            start(transport, post(server)).awaitHead();
            RecordingListener waiting = start(transport, post(server));
            await().until(() -> server.openConnections() == 2);

            waiting.cancel();

            await().until(() -> server.openConnections() == 1);
        }
    }

    /**
     * The client resets the first stream, either because it is cancelled or because the response finishes before the
     * request does. The RST_STREAM must be sent before the next request.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reset_isSentBeforeNextRequest(boolean isCancelled) throws Exception {
        List<String> seen = new CopyOnWriteArrayList<>();
        CountDownLatch isWaiting = new CountDownLatch(1);
        try (RawServer server = RawServer.plain(Http2Peer.speaking(1, peer -> {
                    peer.head(peer.awaitRequest(), 0);
                    isWaiting.await();
                    if (!isCancelled) {
                        peer.data(1, Http2Peer.END_STREAM, "");
                    }
                    while (seen.size() < 2) {
                        Frame frame = peer.next();
                        if (frame.type() == Frame.RST_STREAM || frame.type() == Frame.HEADERS) {
                            seen.add((frame.type() == Frame.HEADERS ? "request " : "reset ") + frame.stream());
                        }
                    }
                    peer.emptyResponse(3);
                    peer.stall();
                }));
                Transport transport =
                        new JdkTransport(config().maxConnectionsPerEndpoint(1).build())) {
            RecordingListener first = start(transport, post(server).openBody());
            first.awaitHead();
            RecordingListener second = start(transport, post(server));
            isWaiting.countDown();
            if (isCancelled) {
                first.cancel();
            }
            second.awaitBody("");
            assertThat(seen).containsExactly("reset 1", "request 3");
        }
    }
}
