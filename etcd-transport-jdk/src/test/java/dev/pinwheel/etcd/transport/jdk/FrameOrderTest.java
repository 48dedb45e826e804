package dev.pinwheel.etcd.transport.jdk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Route;
import dev.pinwheel.etcd.spi.TransportConfig;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** Replays races between a connection's threads step by step, without opening a real connection. */
class FrameOrderTest {
    private final Map<Integer, Stream> streams = new ConcurrentHashMap<>();
    private final Output output = new Output(false, 1, 1 << 20, streams);

    @Test
    void setting_countsOnlyWithItsAcknowledgement() throws Http2Exception {
        URI server = URI.create("http://localhost");
        Route route = HttpRequest.builder("POST", server).build().route();
        TransportConfig config = JdkFixtures.config().build();
        ConnectionPool pool = new ConnectionPool(server, route, config, _ -> {});
        FrameDispatcher dispatcher =
                new FrameDispatcher(streams, new Connection(server, route, config, pool), output, new CallerWakeups());
        dispatcher.setting(Frames.MAX_CONCURRENT_STREAMS, 0);
        dispatcher.settingsEnd();

        dispatcher.setting(Frames.MAX_CONCURRENT_STREAMS, 1);
        assertThat(output.allowsStreams()).isFalse();
        dispatcher.settingsEnd();
        assertThat(output.allowsStreams()).isTrue();
    }

    @Test
    void windowOfEndedStream_isNotWidened() throws IOException {
        try (SocketChannel channel = SocketChannel.open()) {
            output.widen(1, 100);
            assertThat(output.beginWriting(false, new PlainWire(channel))).isFalse();
            output.widen(0, 100);
            assertThat(output.beginWriting(false, new PlainWire(channel))).isTrue();
        }
    }

    @Test
    void emptyPartOfRequest_isSentOnlyAsTheLast() {
        RequestBody body = new RequestBody();
        FrameBuffer out = new FrameBuffer();
        body.add(new byte[0], false);
        body.add(new byte[0], true);
        body.send(0, out);
        assertThat(out.size()).isEqualTo(Frames.HEAD);
        assertThat(body.isSent()).isTrue();
    }
}
