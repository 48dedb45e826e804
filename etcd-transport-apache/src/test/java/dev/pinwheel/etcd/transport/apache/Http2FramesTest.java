package dev.pinwheel.etcd.transport.apache;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static dev.pinwheel.etcd.tck.fixture.Requests.request;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests valid server frames that HttpCore would mishandle without the transport's workarounds. */
class Http2FramesTest {
    @AutoClose
    private final Fixture fixture = ApacheFixtures.fixture(new ApacheTransportFactory());

    private final Transport transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));

    @Test
    void streamLimitOfEtcd_isAccepted() throws Exception {
        RawServer server = fixture.plain(Http2Peer.speaking(Http2Peer.STREAMS_OF_ETCD, Http2FramesTest::answer));

        fixture.execute(transport, get(server.uri("/"))).awaitBody("");
    }

    @Test
    void serverAllowsLargeFrames_largeHeadIsSent() throws Exception {
        RawServer server = fixture.plain(
                Http2Peer.speaking(Frame.ofSetting(Frame.MAX_FRAME_SIZE, 1 << 20), Http2FramesTest::answer));
        Headers large = Headers.of("token", "x".repeat(2 * Frame.MAX_PAYLOAD));

        fixture.execute(transport, request("GET", server.uri("/"), large, null)).awaitBody("");
    }

    @Test
    void furtherSettingsWithoutWindow_keepTheWindow() throws Exception {
        RawServer server = fixture.plain(Http2Peer.speaking(Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, 1), peer -> {
            peer.send(Frame.ofSetting(Frame.MAX_CONCURRENT_STREAMS, 10));
            peer.emptyResponse(peer.awaitRequest());
            Frame firstPart = peer.await(Frame.DATA);
            peer.head(firstPart.stream(), 0);
            peer.data(firstPart.stream(), Frame.END_STREAM, firstPart.payload());
            peer.stall();
        }));
        // After this round trip, the client has read both SETTINGS frames.
        fixture.execute(transport, get(server.uri("/"))).awaitBody("");

        fixture.execute(transport, put(server.uri("/"), "abc")).awaitBody("a");
    }

    @Test
    void goAwayWithErrorCode_acceptedStreamFinishes() throws Exception {
        // T8.7
        RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
            int stream = peer.awaitRequest();
            peer.send(Frame.ofNumbers(Frame.GOAWAY, Frame.CONNECTION, stream, Http2Peer.INTERNAL_ERROR));
            peer.emptyResponse(stream);
            peer.stall();
        }));

        fixture.execute(transport, get(server.uri("/"))).awaitBody("");
    }

    private static void answer(Http2Peer peer) throws IOException {
        peer.emptyResponse(peer.awaitRequest());
        peer.stall();
    }
}
