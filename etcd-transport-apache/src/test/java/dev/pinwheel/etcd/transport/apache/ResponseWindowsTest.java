package dev.pinwheel.etcd.transport.apache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Signal;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that response windows are widened while a large request is in flight, and at no other time (T8.9). */
class ResponseWindowsTest {
    private static final int INITIAL_WINDOW = 1024 * 1024;
    private static final int BODY_LIMIT = 3_000_000;
    private static final int SMALL = 10;
    private static final int LARGE = 100_000;

    @AutoClose
    private final Fixture fixture = ApacheFixtures.fixture(new ApacheTransportFactory());

    private final Transport transport = transport(BODY_LIMIT);
    private final List<String> seen = new CopyOnWriteArrayList<>();

    @Test
    void uploadAfterCall_followsTheCallsWindowUpdate() throws Exception {
        RawServer server = fixture.plain(Http2Peer.speaking(this::record));
        send(server, "/range", SMALL, fixture.unlimited());
        send(server, "/watch", SMALL, fixture.withoutDemand());

        send(server, "/put", LARGE, fixture.withoutDemand());

        assertThat(seen).startsWith("/range data", "/range ends", "/watch data", "/watch ends");
        assertThat(seen).containsSequence("/watch ends", "/range +" + BODY_LIMIT, "/put data");
    }

    @Test
    void callDuringUpload_isWidenedOnceBeforeItsBody() throws Exception {
        RawServer server = fixture.plain(Http2Peer.speaking(this::record));
        send(server, "/put", LARGE, fixture.unlimited());

        send(server, "/watch", SMALL, fixture.withoutDemand());
        send(server, "/range", SMALL, fixture.unlimited());
        send(server, "/second-put", LARGE, fixture.withoutDemand());

        assertThat(seen).containsSequence("/range +" + BODY_LIMIT, "/range data");
        assertThat(windowUpdates()).containsExactly("/put +" + BODY_LIMIT, "/range +" + BODY_LIMIT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/answered", "/reset", "/cancelled"})
    void callAfterUploadEnded_isNotWidened(String path) throws Exception {
        RawServer server = fixture.plain(Http2Peer.speaking(this::record));
        RecordingListener upload = send(server, path, LARGE, fixture.withoutDemand());
        if (path.equals("/cancelled")) {
            upload.cancel();
        }
        upload.awaitEnd();

        send(server, "/range", SMALL, fixture.unlimited());

        assertThat(windowUpdates()).isEmpty();
    }

    @Test
    void uploadAfterCallEnded_sendsNoWindowUpdate() throws Exception {
        RawServer server = fixture.plain(Http2Peer.speaking(this::record));
        send(server, "/answered", SMALL, fixture.unlimited()).awaitBody("");
        send(server, "/cancelled", SMALL, fixture.unlimited()).cancel();

        send(server, "/put", LARGE, fixture.withoutDemand());

        assertThat(windowUpdates()).isEmpty();
    }

    /**
     * HttpCore starts to replenish the window once half of it is used, so the upload starts before and after that
     * point.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, INITIAL_WINDOW})
    void widenedResponse_arrivesWhole_andWindowGrowsOnlyByBodyLimit(int sentBeforeUpload) throws Exception {
        Semaphore started = new Semaphore(0);
        AtomicLong window = new AtomicLong();
        RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
            int range = peer.awaitRequest();
            peer.awaitBody(range);
            peer.head(range, 0);
            peer.flood(range, sentBeforeUpload, _ -> {});
            started.release();
            peer.awaitBody(peer.awaitRequest());
            peer.flood(range, BODY_LIMIT, _ -> {});
            peer.awaitPingAck();
            window.set(peer.window(range));
            peer.data(range, Frame.END_STREAM, "");
            peer.stall();
        }));
        RecordingListener range = fixture.execute(transport, post(server, "/range", SMALL));
        fixture.timeouts().await(started, "the server starts the response");

        fixture.execute(transport, post(server, "/put", LARGE));

        assertThat(range.awaitBody().length()).isEqualTo(sentBeforeUpload + BODY_LIMIT);
        assertThat(window.get()).isBetween((long) BODY_LIMIT, (long) INITIAL_WINDOW + BODY_LIMIT);
    }

    @Test
    void widenedResponseAfterCancel_leavesConnectionOpen_andWindowValid() throws Exception {
        Semaphore received = new Semaphore(0);
        AtomicLong window = new AtomicLong();
        RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
            int range = peer.awaitRequest();
            received.release();
            int put = peer.awaitRequest();
            peer.awaitBody(put);
            peer.head(range, 0);
            received.release();
            peer.await(Frame.RST_STREAM);
            peer.flood(range, BODY_LIMIT, _ -> {}); // As if this data had been in flight.
            peer.awaitPingAck();
            window.set(peer.window(range));
            peer.emptyResponse(put);
            peer.stall();
        }));
        RecordingListener range = fixture.execute(transport, post(server, "/range", SMALL));
        fixture.timeouts().await(received, "the server receives the call");
        RecordingListener put = fixture.execute(transport, post(server, "/put", LARGE));
        fixture.timeouts().await(received, "the server receives the upload");

        range.cancel();

        put.awaitBody("");
        assertThat(window.get()).isLessThanOrEqualTo(Integer.MAX_VALUE - BODY_LIMIT);
    }

    @Test
    void listenerFallsBehindWidenedResponse_receivesAllOfIt() throws Exception {
        Semaphore arrived = new Semaphore(0);
        Semaphore caughtUp = new Semaphore(0);
        RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
            int stream = peer.awaitRequest();
            peer.awaitBody(stream);
            peer.head(stream, 0);
            peer.flood(stream, BODY_LIMIT, _ -> {});
            peer.awaitPingAck();
            arrived.release();
            caughtUp.acquire();
            peer.data(stream, Frame.END_STREAM, "");
            peer.stall();
        }));
        RecordingListener listener = fixture.unlimited().on(Signal.HEADERS, arrived::acquireUninterruptibly);

        // The signals run on the caller's thread, so the I/O thread keeps reading while the listener is blocked.
        ApacheFixtures.executeOnCaller(transport, post(server, "/txn", LARGE), listener);
        listener.awaitUntil(() -> listener.bodyLength() == BODY_LIMIT, "the listener catches up");
        caughtUp.release();

        assertThat(listener.awaitBody().length()).isEqualTo(BODY_LIMIT);
    }

    @Test
    void largestBodyLimit_keepsWindowValid() throws Exception {
        AtomicLong window = new AtomicLong();
        RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
            int stream = peer.awaitRequest();
            peer.awaitBody(stream);
            peer.head(stream, 0);
            peer.flood(stream, 2 * INITIAL_WINDOW, _ -> {});
            peer.awaitPingAck();
            window.set(peer.window(stream));
            peer.data(stream, Frame.END_STREAM, "");
            peer.stall();
        }));

        fixture.execute(transport(Integer.MAX_VALUE), post(server, "/txn", LARGE))
                .awaitBody();

        assertThat(window.get()).isBetween(1_000_000_000L, (1L << 30) + INITIAL_WINDOW);
    }

    private Transport transport(int bodyLimit) {
        return fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE).bodyLimit(bodyLimit));
    }

    private static HttpRequest post(RawServer server, String path, int bytes) {
        return HttpRequest.builder("POST", server.uri(path))
                .body(new byte[bytes])
                .build();
    }

    private RecordingListener send(RawServer server, String path, int bytes, RecordingListener listener)
            throws InterruptedException {
        fixture.execute(transport, post(server, path, bytes), listener);
        fixture.timeouts().await(() -> seen.contains(path + " ends"), "the request has arrived");
        return listener;
    }

    private List<String> windowUpdates() {
        return seen.stream().filter(frame -> frame.contains("+")).toList();
    }

    /** Records DATA and WINDOW_UPDATE frames by path. Responds only to {@code /answered} and {@code /reset}. */
    private void record(Http2Peer peer) throws IOException {
        while (true) {
            Frame frame = peer.next();
            String path = peer.path(frame.stream());
            if (frame.type() == Frame.WINDOW_UPDATE && frame.stream() != Frame.CONNECTION) {
                seen.add(path + " +" + frame.number());
            } else if (frame.type() == Frame.DATA && !frame.hasFlag(Frame.END_STREAM)) {
                seen.add(path + " data");
            } else if (frame.type() == Frame.DATA) {
                seen.add(path + " ends");
                if (path.equals("/answered")) {
                    peer.emptyResponse(frame.stream());
                } else if (path.equals("/reset")) {
                    peer.reset(frame.stream(), Http2Peer.INTERNAL_ERROR);
                }
            }
        }
    }
}
