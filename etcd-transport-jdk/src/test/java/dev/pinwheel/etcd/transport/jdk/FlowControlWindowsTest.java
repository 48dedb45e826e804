package dev.pinwheel.etcd.transport.jdk;

import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.config;
import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.post;
import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.start;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.embedded.wire.http2.SendWindow;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests how much data the server may send before it needs a WINDOW_UPDATE from the client. */
class FlowControlWindowsTest {
    private static final long MIB = 1 << 20;
    private static final int LIMIT = 4 << 20;

    private final CompletableFuture<List<Long>> seen = new CompletableFuture<>();

    private static Transport transport(int bodyLimit) {
        return new JdkTransport(config().bodyLimit(bodyLimit).build());
    }

    /**
     * Returns the frames that precede the stream's first DATA frame. Later frames are ignored, because they could be
     * stuck behind a large request body.
     */
    private static List<Frame> framesUntilBody(Http2Peer peer, int stream) throws IOException {
        List<Frame> frames = new ArrayList<>();
        for (Frame frame = peer.next(); frame.type() != Frame.DATA || frame.stream() != stream; frame = peer.next()) {
            frames.add(frame);
        }
        return frames;
    }

    /**
     * Sends one request for each element of {@code takesAll}, and returns each stream's receive window. The request's
     * listener has unlimited demand if the element is true, and no demand otherwise.
     */
    private List<Long> windows(int bodyLimit, boolean... takesAll) throws Exception {
        try (RawServer server = RawServer.plain(Http2Peer.speaking(peer -> {
                    SendWindow window = new SendWindow();
                    for (Frame frame : framesUntilBody(peer, 2 * takesAll.length - 1)) {
                        window.received(frame);
                    }
                    List<Long> sizes = new ArrayList<>();
                    for (int i = 0; i < takesAll.length; i++) {
                        sizes.add(window.available(2 * i + 1));
                    }
                    seen.complete(sizes);
                    peer.stall();
                }));
                Transport transport = transport(bodyLimit)) {
            for (boolean all : takesAll) {
                transport.execute(
                        post(server).body(new byte[1]).build(),
                        all ? RecordingListener.unlimited() : RecordingListener.withoutDemand());
            }
            return seen.get(1, TimeUnit.MINUTES);
        }
    }

    @Test
    void call_hasWindowForWholeResponse() throws Exception {
        assertThat(windows(LIMIT, true, true)).containsExactly(LIMIT + MIB, LIMIT + MIB);
    }

    @Test
    void watchBetweenCalls_isTheOnlyOneWithSmallWindow() throws Exception {
        assertThat(windows(LIMIT, true, false, true, false)).containsExactly(LIMIT + MIB, MIB, LIMIT + MIB, MIB);
    }

    @Test
    void largestBodyLimit_overflowsNoWindow() throws Exception {
        assertThat(windows(Integer.MAX_VALUE, true, false, true)).containsExactly(1024 * MIB, MIB, 1024 * MIB);
    }

    @Test
    void calls_needNoFrameForTheirWindows() throws Exception {
        try (RawServer server = RawServer.plain(Http2Peer.speaking(peer -> {
                    seen.complete(framesUntilBody(peer, 1).stream()
                            .filter(frame -> frame.stream() == 1)
                            .map(frame -> (long) frame.type())
                            .toList());
                    peer.stall();
                }));
                Transport transport = transport(LIMIT)) {
            start(transport, post(server).body(new byte[1]));
            assertThat(seen.get(1, TimeUnit.MINUTES)).containsExactly((long) Frame.HEADERS);
        }
    }

    @Test
    void responseAboveBodyLimit_arrivesIfListenerTakesIt() throws Exception {
        try (RawServer server = RawServer.plain(Http2Peer.speaking(peer -> {
                    int stream = peer.awaitRequest();
                    peer.head(stream, 0);
                    peer.flood(stream, 3L * LIMIT, _ -> {});
                    peer.data(stream, Http2Peer.END_STREAM, "");
                    peer.stall();
                }));
                Transport transport = transport(LIMIT)) {
            assertThat(start(transport, post(server)).awaitBody().length()).isEqualTo(3 * LIMIT);
        }
    }

    @Test
    void windowThatPaddingHasUsedUp_isWidened() throws Exception {
        try (RawServer server = RawServer.plain(Http2Peer.speaking(peer -> {
                    int stream = peer.awaitRequest();
                    peer.head(stream, 0);
                    byte[] padding = new byte[256];
                    padding[0] = (byte) 255;
                    for (int i = 0; i < MIB / padding.length; i++) {
                        peer.send(new Frame(Frame.DATA, Frame.PADDED, stream, padding));
                    }
                    peer.await(Frame.WINDOW_UPDATE);
                    peer.data(stream, Http2Peer.END_STREAM, "a");
                    peer.stall();
                }));
                Transport transport = transport(1)) {
            start(transport, post(server)).awaitBody("a");
        }
    }
}
