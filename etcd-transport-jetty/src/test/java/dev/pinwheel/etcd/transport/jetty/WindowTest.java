package dev.pinwheel.etcd.transport.jetty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that the client enlarges response windows in advance when there is an upload. If the upload stalls at a proxy,
 * later WINDOW_UPDATE frames are stuck behind it, which would stall large responses.
 */
class WindowTest {
    private static final int BODY_LIMIT = 50_000_000;

    private final Fixture fixture = JettyFixtures.fixture();
    private final Transport transport =
            fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE).bodyLimit(BODY_LIMIT));
    private final List<String> seen = new CopyOnWriteArrayList<>();

    /** A server that never responds. It records DATA and WINDOW_UPDATE frames, labelled with the request's path. */
    private final RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
        while (true) {
            Frame frame = peer.next();
            if (frame.type() == Frame.DATA) {
                seen.add(peer.path(frame.stream()) + (frame.hasFlag(Frame.END_STREAM) ? " ends" : " data"));
            } else if (frame.type() == Frame.WINDOW_UPDATE && frame.stream() != Frame.CONNECTION) {
                seen.add(peer.path(frame.stream()) + " +" + frame.number());
            }
        }
    }));

    @AfterEach
    void close() {
        fixture.close();
    }

    private void send(String path, int bytes, RecordingListener listener) throws InterruptedException {
        fixture.execute(
                transport,
                HttpRequest.builder("POST", server.uri(path))
                        .body(new byte[bytes])
                        .build(),
                listener);
        fixture.timeouts().await(() -> seen.contains(path + " ends"), "the request has arrived");
    }

    @Test
    void uploadAfterCall_followsTheCallsWideWindow() throws Exception {
        send("/range", 10, fixture.unlimited());
        assertThat(seen).containsExactly("/range ends");

        send("/put", 100_000, fixture.withoutDemand());
        assertThat(seen).startsWith("/range ends", "/range +" + BODY_LIMIT, "/put data");
    }

    @Test
    void callDuringUpload_hasWideWindowBeforeItsEnd() throws Exception {
        send("/put", 100_000, fixture.withoutDemand());
        send("/watch", 10, fixture.withoutDemand());
        send("/range", 10, fixture.unlimited());
        assertThat(seen).endsWith("/put ends", "/watch ends", "/range +" + BODY_LIMIT, "/range ends");
    }
}
