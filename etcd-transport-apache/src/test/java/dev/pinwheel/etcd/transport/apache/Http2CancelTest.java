package dev.pinwheel.etcd.transport.apache;

import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static dev.pinwheel.etcd.transport.apache.ApacheFixtures.execute;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that cancelling a stream leaves its connection open. On its own, HttpCore often closes the whole connection
 * because of a problem with one stream.
 */
class Http2CancelTest {
    private static final int MANY = 1_000;

    @Test
    @Tag("slow")
    void cancelAtAnyMoment_leavesSharedConnectionAlive() throws Exception {
        // T4.4, T8.4
        try (RawServer server = RawServer.plain(Http2Peer.speaking(Http2CancelTest::answerFirstLast));
                Transport transport = ApacheFixtures.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE))) {
            RecordingListener first = execute(transport, put(server.uri("/first"), "x"));
            first.awaitHead();
            for (int i = 0; i < MANY; i++) {
                RecordingListener call = execute(transport, put(server.uri("/call"), "x"));
                for (int spin = i * 100; spin > 0; spin--) {
                    Thread.onSpinWait();
                }
                call.cancel();
                call.awaitEnd();
            }
            execute(transport, put(server.uri("/last"), "x")).awaitBody("x");
            first.awaitBody("x");
            assertThat(server.accepted().availablePermits()).as("connections").isEqualTo(1);
        }
    }

    private static void answerFirstLast(Http2Peer peer) throws IOException {
        int first = peer.awaitRequest();
        peer.head(first, 0);
        while (true) {
            int stream = peer.awaitRequest();
            answer(peer, stream);
            if (peer.path(stream).equals("/last")) {
                peer.data(first, Http2Peer.END_STREAM, "x");
            }
        }
    }

    private static void answer(Http2Peer peer, int stream) throws IOException {
        peer.head(stream, 0);
        peer.data(stream, Http2Peer.END_STREAM, "x");
    }
}
