package dev.pinwheel.etcd.transport.jdk;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** Helpers for tests that use a scripted server. */
final class JdkFixtures {
    private JdkFixtures() {}

    static TransportConfig.Builder config() {
        return TransportConfig.builder().http2(Http2.PRIOR_KNOWLEDGE).connectTimeout(Duration.ZERO);
    }

    static JdkTransport transport() {
        return new JdkTransport(config().build());
    }

    static HttpRequest.Builder post(RawServer server) {
        return HttpRequest.builder("POST", server.uri("/"));
    }

    static RecordingListener start(Transport transport, HttpRequest.Builder request) {
        RecordingListener listener = RecordingListener.unlimited();
        transport.execute(request.build(), listener);
        return listener;
    }

    static void answerAll(Http2Peer peer) throws IOException {
        while (true) {
            peer.emptyResponse(peer.awaitRequest());
        }
    }

    /** Starts a server that grants huge flow-control windows, sends one response's headers, and then stops reading. */
    static RawServer serverThatStopsReading() {
        return RawServer.plain(Http2Peer.speaking(
                Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, Integer.MAX_VALUE), peer -> {
                    int stream = peer.awaitRequest();
                    peer.send(Frame.ofNumbers(Frame.WINDOW_UPDATE, Frame.CONNECTION, 1 << 30));
                    peer.head(stream, 0);
                    new CountDownLatch(1).await();
                }));
    }
}
