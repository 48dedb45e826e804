package dev.pinwheel.etcd.transport.jdk;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * If a server violates HTTP/2 or floods the client, the client must drop the connection and work again on a new one.
 */
@Tag("slow")
class HostileServerTest {
    private static final int CONNECTION = 0;

    /** The ways in which the server misbehaves instead of responding. */
    private static final Map<String, Http2Peer.FrameScript> ATTACKS = Map.of(
            "pings without end", peer -> flood(peer, new Frame(Frame.PING, 0, CONNECTION, new byte[8])),
            "settings without end", peer -> flood(peer, Frame.ofSetting(Frame.MAX_HEADER_LIST_SIZE, 1)),
            "more data than the window allows",
                    peer -> {
                        peer.head(1, 0);
                        flood(peer, new Frame(Frame.DATA, 0, 1, new byte[Frame.MAX_PAYLOAD]));
                    },
            "headers without end",
                    peer -> {
                        peer.send(new Frame(Frame.HEADERS, 0, 1, new byte[0]));
                        flood(peer, new Frame(Frame.CONTINUATION, 0, 1, new byte[0]));
                    },
            "a window that overflows",
                    peer -> flood(peer, Frame.ofNumbers(Frame.WINDOW_UPDATE, CONNECTION, Integer.MAX_VALUE)),
            "a pushed response", peer -> flood(peer, Frame.ofNumbers(Frame.PUSH_PROMISE, 1, 2)),
            "a response without a status", peer -> peer.headers(1, 0, "a", "b"),
            "data before the head", peer -> peer.data(1, 0, "a"),
            "two heads",
                    peer -> {
                        peer.head(1, 0);
                        peer.head(1, 0);
                    });

    /** Sends the frame repeatedly, without reading, until the client closes the connection. */
    private static void flood(Http2Peer peer, Frame frame) throws java.io.IOException {
        while (true) {
            peer.send(frame);
        }
    }

    static Stream<String> attacks() {
        return ATTACKS.keySet().stream().sorted();
    }

    @ParameterizedTest
    @MethodSource("attacks")
    void connectionEnds_andTheNextOneWorks(String attack) throws Exception {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        try (RawServer server = RawServer.plain(Http2Peer.speaking(peer -> {
                    int stream = peer.awaitRequest();
                    if (isFirst.getAndSet(false)) {
                        requireNonNull(ATTACKS.get(attack)).serve(peer);
                        peer.stall();
                    }
                    peer.emptyResponse(stream);
                    peer.stall();
                }));
                Transport transport = JdkFixtures.transport()) {
            HttpRequest request = HttpRequest.builder("POST", server.uri("/")).build();
            RecordingListener attacked = RecordingListener.demanding(0, new Timeouts(6));
            transport.execute(request, attacked);
            assertThat(attacked.awaitFailure().kind()).isIn(Kind.PROTOCOL, Kind.CONNECTION_LOST);
            RecordingListener next = RecordingListener.unlimited();
            transport.execute(request, next);
            next.awaitBody("");
        }
    }
}
