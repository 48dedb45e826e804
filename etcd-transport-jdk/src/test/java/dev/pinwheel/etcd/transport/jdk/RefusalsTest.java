package dev.pinwheel.etcd.transport.jdk;

import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.post;
import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.start;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawScript;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Script;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** Tests when REFUSED_STREAM or GOAWAY proves that the server did not process a request. */
class RefusalsTest {
    private static final Frame NO_WINDOW = Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, 0);
    private static final byte[] SETTINGS =
            Frame.ofSetting(Frame.MAX_CONCURRENT_STREAMS, 9).encoded();
    private static final byte[] GOAWAY =
            Frame.ofNumbers(Frame.GOAWAY, Frame.CONNECTION, 0, 0).encoded();

    private static TransportException failure(Script script) throws Exception {
        try (RawServer server = RawServer.plain(script);
                Transport transport = JdkFixtures.transport()) {
            return start(transport, post(server).body(new byte[100])).awaitFailure();
        }
    }

    private static void refuse(Http2Peer peer) throws IOException {
        peer.reset(peer.awaitRequest(), Http2Peer.REFUSED_STREAM);
        peer.stall();
    }

    @Test
    void refusalAfterWholeRequest_provesNothing() throws Exception {
        TransportException failure = failure(Http2Peer.speaking(RefusalsTest::refuse));
        assertThat(failure.kind()).isEqualTo(Kind.UNPROCESSED);
        assertThat(failure.provesUnprocessed()).isFalse();
    }

    @Test
    void refusalBeforeLastByte_isProof() throws Exception {
        TransportException failure = failure(Http2Peer.speaking(NO_WINDOW, RefusalsTest::refuse));
        assertThat(failure.provesUnprocessed()).isTrue();
        assertThat(failure.followsGoAway()).isFalse();
    }

    @Test
    void goAwayBelowStreamThenReset_isProof() throws Exception {
        RawScript leaving = connection -> {
            connection.write(SETTINGS);
            connection.read(100); // Read past the preface, but not the whole request.
            connection.write(GOAWAY);
            connection.reset();
        };
        assertThat(failure(leaving).followsGoAway()).isTrue();
    }

    @Test
    void goAwayWithSettings_isProof() throws Exception {
        RawScript leaving = connection -> {
            connection.write(ByteBuffer.allocate(SETTINGS.length + GOAWAY.length)
                    .put(SETTINGS)
                    .put(GOAWAY)
                    .array());
            connection.stall();
        };
        assertThat(failure(leaving).followsGoAway()).isTrue();
    }

    @Test
    void endAfterGoAwayBeforeLastByte_isProof() throws Exception {
        assertThat(failure(Http2Peer.speaking(NO_WINDOW, peer -> peer.goAway(peer.awaitRequest())))
                        .followsGoAway())
                .isTrue();
    }

    @Test
    void endAfterGoAwayAtStream_provesNothing() throws Exception {
        assertThat(failure(Http2Peer.speaking(peer -> peer.goAway(peer.awaitRequest())))
                        .provesUnprocessed())
                .isFalse();
    }

    @Test
    void goAwayBelowAnsweredStream_provesNothing() throws Exception {
        TransportException failure = failure(Http2Peer.speaking(peer -> {
            peer.head(peer.awaitRequest(), 0);
            peer.goAway(0);
            peer.stall();
        }));
        assertThat(failure.kind()).isEqualTo(Kind.CONNECTION_LOST);
        assertThat(failure.provesUnprocessed()).isFalse();
    }
}
