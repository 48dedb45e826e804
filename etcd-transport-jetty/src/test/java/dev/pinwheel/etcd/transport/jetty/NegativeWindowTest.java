package dev.pinwheel.etcd.transport.jetty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import org.junit.jupiter.api.Test;

/** Tests a send window that goes negative because the server lowers INITIAL_WINDOW_SIZE during an upload (T8.3). */
class NegativeWindowTest {
    private static final int SENT = 100;
    private static final int DEFICIT = 90;

    @Test
    void endOfRequestAtNegativeWindow_arrives() throws Exception {
        assertThat(sizeOfNextFrame(0, 1)).isZero();
    }

    @Test
    void updateOfNegativeWindow_coversTheDeficitFirst() throws Exception {
        assertThat(sizeOfNextFrame(50, DEFICIT + 7)).isEqualTo(7);
    }

    private static int sizeOfNextFrame(int lastPart, int update) throws InterruptedException {
        try (Fixture fixture = JettyFixtures.fixture()) {
            RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
                peer.stopUpdatingStreams();
                int stream = peer.await(Frame.DATA).stream();
                peer.send(Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, SENT - DEFICIT));
                peer.send(Frame.ofNumbers(Frame.WINDOW_UPDATE, stream, update));
                peer.head(stream, 0);
                peer.data(
                        stream,
                        Http2Peer.END_STREAM,
                        new byte[peer.await(Frame.DATA).payload().length]);
                peer.stall();
            }));
            RecordingListener call = fixture.execute(
                    fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE)),
                    HttpRequest.builder("POST", server.uri("/")).openBody().build());
            call.exchange().send(new byte[SENT], false);
            call.awaitHead();
            call.exchange().send(new byte[lastPart], true);
            return call.awaitBody().length();
        }
    }
}
