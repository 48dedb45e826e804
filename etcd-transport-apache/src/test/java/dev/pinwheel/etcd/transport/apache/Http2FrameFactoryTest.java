package dev.pinwheel.etcd.transport.apache;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.apache.hc.core5.http2.frame.RawFrame;
import org.junit.jupiter.api.Test;

/**
 * Tests that every PING is acknowledged once, with the same payload. Only ACKs for etcd's bandwidth-probing pings may
 * be delayed (T8.8.1).
 */
class Http2FrameFactoryTest {
    private final ByteBuffer measuring = ByteBuffer.wrap(new byte[] {2, 4, 16, 16, 9, 14, 7, 7});
    private long millis;
    private final Http2FrameFactory factory = new Http2FrameFactory(() -> TimeUnit.MILLISECONDS.toNanos(millis));

    @Test
    void earlyMeasuringPing_isAnsweredOnceAfterThePause() {
        assertThat(factory.createPingAck(measuring).getPayload()).isEqualTo(measuring);
        millis = 9;
        assertThat(factory.createPingAck(measuring)).isSameAs(Http2Output.NO_FRAME);
        assertThat(factory.pollDelayedAck()).isEmpty();
        millis = 10;
        assertThat(factory.pollDelayedAck().map(RawFrame::getPayload)).contains(measuring);
        millis = 100;
        assertThat(factory.pollDelayedAck()).isEmpty();
    }

    @Test
    void otherPingsDuringThePause_areAnsweredAtOnce() {
        ByteBuffer keepAlive = ByteBuffer.allocate(Long.BYTES);
        factory.createPingAck(measuring);
        assertThat(factory.createPingAck(keepAlive).getPayload()).isEqualTo(keepAlive);
        factory.createPingAck(measuring);
        assertThat(factory.createPingAck(measuring).getPayload()).isEqualTo(measuring);
    }
}
