package dev.pinwheel.etcd.transport.jdk;

import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.post;
import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.start;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Tests that the client buffers little data when a server grants large windows but stops reading. */
class UnreadRequestsTest {
    private static final int MIB = 1 << 20;

    /**
     * The socket buffers hold only a few MiB. If many more bodies are reported as sent, the client must have copied
     * them into its own buffers.
     */
    @Test
    void bodies_areNotCopiedBeforeSocketTakesThem() throws Exception {
        byte[] body = new byte[MIB];
        try (RawServer server = JdkFixtures.serverThatStopsReading();
                Transport transport = JdkFixtures.transport()) {
            RecordingListener silent = start(transport, post(server));
            silent.awaitHead();
            int sent = 0;
            for (int i = 0; i < 100; i++) {
                RecordingListener cancelled = start(transport, post(server).body(body));
                cancelled.cancel();
                sent += cancelled.awaitFailure().requestNotSent() ? 0 : 1;
            }
            assertThat(sent).isLessThan(30);
            assertThat(silent.isEnded()).isFalse();
        }
    }

    @Test
    void headersOfCancelledRequests_endTheConnection() throws Exception {
        Headers large = Headers.of("token", "x".repeat(MIB / 8));
        try (RawServer server = JdkFixtures.serverThatStopsReading();
                Transport transport = JdkFixtures.transport()) {
            RecordingListener silent = start(transport, post(server));
            silent.awaitHead();
            for (int i = 0; i < 8 * 30 && !silent.isEnded(); i++) {
                start(transport, post(server).headers(large)).cancel();
            }
            assertThat(silent.awaitFailure(Kind.CONNECTION_LOST)).hasMessageContaining("is not reading");
        }
    }

    @Test
    void serverThatReadsAgain_getsWholeBodies() throws Exception {
        byte[] body = new byte[12 * MIB];
        new Random(1).nextBytes(body);
        CountDownLatch mayRead = new CountDownLatch(1);
        try (RawServer server = RawServer.plain(Http2Peer.speaking(
                        Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, 1 << 30), peer -> {
                            peer.send(Frame.ofNumbers(Frame.WINDOW_UPDATE, Frame.CONNECTION, 1 << 30));
                            peer.head(peer.awaitRequest(), 0);
                            mayRead.await();
                            for (int stream = 3; stream <= 5; stream += 2) {
                                boolean isEqual = Arrays.equals(peer.awaitBody(stream), body);
                                peer.head(stream, 0);
                                peer.data(stream, Http2Peer.END_STREAM, String.valueOf(isEqual));
                            }
                            peer.stall();
                        }));
                Transport transport = JdkFixtures.transport()) {
            start(transport, post(server)).awaitHead();
            RecordingListener first = start(transport, post(server).body(body));
            RecordingListener second = start(transport, post(server).body(body));
            mayRead.countDown();
            first.awaitBody("true");
            second.awaitBody("true");
        }
    }
}
