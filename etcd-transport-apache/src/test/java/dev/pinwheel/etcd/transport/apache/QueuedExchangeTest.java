package dev.pinwheel.etcd.transport.apache;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** T7.1: an exchange that is queued behind a long-lived stream starts as soon as the server makes room for it. */
class QueuedExchangeTest {
    @AutoClose
    private final Fixture fixture = ApacheFixtures.fixture(new ApacheTransportFactory());

    @Test
    void goAway_movesQueuedExchangeToNewConnection() throws Exception {
        assertThat(connectionsAfter(peer -> peer.goAway(Integer.MAX_VALUE))).isEqualTo(2);
    }

    @Test
    void raisedStreamLimit_startsQueuedExchange() throws Exception {
        byte[] twoStreams = {0, 3, 0, 0, 0, 2};

        assertThat(connectionsAfter(peer -> peer.send(new Frame(Frame.SETTINGS, 0, Frame.CONNECTION, twoStreams))))
                .isOne();
    }

    private int connectionsAfter(Http2Peer.FrameScript event) throws InterruptedException {
        CountDownLatch isQueued = new CountDownLatch(1);
        RawServer server = fixture.plain(Http2Peer.speaking(1, peer -> {
            while (true) {
                int stream = peer.awaitRequest();
                if (peer.path(stream).equals("/watch")) {
                    peer.head(stream, 0);
                    isQueued.await();
                    event.serve(peer);
                } else {
                    peer.emptyResponse(stream);
                }
            }
        }));
        Transport transport = fixture.transport(
                options -> options.http2(Http2.PRIOR_KNOWLEDGE).maxConnectionsPerEndpoint(1));
        RecordingListener watch = fixture.execute(transport, get(server.uri("/watch")));
        watch.awaitHead();
        RecordingListener queued = fixture.execute(transport, get(server.uri("/queued")));

        isQueued.countDown();

        queued.awaitBody("");
        assertThat(watch.isEnded()).isFalse();
        return server.accepted().availablePermits();
    }
}
