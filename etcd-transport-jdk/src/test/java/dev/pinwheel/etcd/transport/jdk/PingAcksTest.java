package dev.pinwheel.etcd.transport.jdk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PingAcksTest {
    /** The payload of the PING that etcd sends after a request to measure bandwidth. */
    private static final byte[] PAYLOAD = {2, 4, 16, 16, 9, 14, 7, 7};

    private static final long MEASURING = ByteBuffer.wrap(PAYLOAD).getLong();
    private static final long HOLD = Duration.ofMillis(10).toNanos();

    private final PingAcks pingAcks = new PingAcks();
    private final FrameBuffer out = new FrameBuffer();

    private List<Long> answers() {
        List<Long> payloads = new ArrayList<>();
        for (int start = 0; start < out.size(); start += FrameBuffer.PING_ACK_LENGTH) {
            payloads.add(out.content().getLong(start + Frames.HEAD));
        }
        return payloads;
    }

    @Test
    void measuringPing_isAnsweredOnce_whenItsTimeIsUp() {
        pingAcks.answer(MEASURING, 5, out);
        pingAcks.releaseIfDue(4 + HOLD, false, out);
        assertThat(answers()).isEmpty();
        pingAcks.releaseIfDue(5 + HOLD, false, out);
        pingAcks.releaseIfDue(6 + HOLD, false, out);
        assertThat(answers()).containsExactly(MEASURING);
    }

    @Test
    void requestThatWaitsForWindow_releasesTheAnswer() {
        pingAcks.answer(MEASURING, 0, out);
        pingAcks.releaseIfDue(0, true, out);
        assertThat(answers()).containsExactly(MEASURING);
    }

    @Test
    void otherPing_isAnsweredAtOnce_andInOrder() {
        pingAcks.answer(MEASURING, 0, out);
        pingAcks.answer(7, 0, out);
        assertThat(answers()).containsExactly(MEASURING, 7L);
    }

    @ParameterizedTest // T8.8
    @ValueSource(booleans = {false, true})
    @Timeout(60)
    void measuringPing_isAnsweredOnSilentConnection(boolean isOnCaller) throws Exception {
        try (RawServer server = RawServer.plain(Http2Peer.speaking(peer -> {
                    while (true) {
                        int stream = peer.awaitRequest();
                        peer.send(new Frame(Frame.PING, 0, Frame.CONNECTION, PAYLOAD));
                        peer.await(Frame.PING);
                        peer.emptyResponse(stream);
                    }
                }));
                Transport transport = JdkFixtures.transport()) {
            for (int i = 0; i < 5; i++) {
                RecordingListener listener = RecordingListener.unlimited();
                if (isOnCaller) {
                    transport.executeOnCaller(JdkFixtures.post(server).build(), listener);
                } else {
                    transport.execute(JdkFixtures.post(server).build(), listener);
                }
                listener.awaitBody("");
            }
        }
    }
}
