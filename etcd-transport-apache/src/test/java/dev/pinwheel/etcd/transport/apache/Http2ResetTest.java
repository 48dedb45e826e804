package dev.pinwheel.etcd.transport.apache;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.fixture.Requests.put;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the transport resets cancelled streams without affecting other streams on the connection. */
class Http2ResetTest {
    /**
     * Longer than the one second (in real time) for which HttpCore 5.4 tolerates frames on a stream that it has reset.
     */
    private static final Duration BEYOND_LINGER = Duration.ofMillis(1_200);

    /** Gives HttpCore time to discard an expired stream, which it does on the next I/O event. */
    private static final Duration TIME_TO_FORGET = Duration.ofMillis(100);

    @AutoClose
    private final Fixture fixture = ApacheFixtures.fixture(new ApacheTransportFactory());

    private final Transport transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
    private final Semaphore clientIsReady = new Semaphore(0);
    private final Semaphore serverIsReady = new Semaphore(0);

    @Test
    @Tag("slow")
    void lateFrameOfCancelledStream_leavesConnectionAlive() throws Exception {
        // T4.4, T8.4
        RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
            int other = peer.awaitRequest();
            peer.head(other, 0);
            int cancelled = peer.awaitRequest();
            peer.head(cancelled, 0);
            peer.await(Frame.RST_STREAM);
            fixture.timeouts().pause(BEYOND_LINGER);
            peer.send(new Frame(Frame.PING, 0, Frame.CONNECTION, new byte[Long.BYTES]));
            fixture.timeouts().pause(TIME_TO_FORGET);
            peer.data(cancelled, 0, "late");
            peer.data(other, Frame.END_STREAM, "x");
            peer.stall();
        }));
        RecordingListener other = started(open(server));

        started(open(server)).cancel();

        other.awaitBody("x");
    }

    /** HttpCore must discard cancelled streams, or they would count toward its stream limit and block new requests. */
    @Test
    void serverMergesAcksOfSettings_cancelledStreamsAreForgotten() throws Exception {
        int limit = 3;
        RawServer server = fixture.plain(MergingServer.allowing(limit, serverIsReady));
        for (int round = 0; round < limit; round++) {
            List<RecordingListener> calls = new ArrayList<>();
            for (int i = 0; i < limit; i++) {
                calls.add(started(put(server.uri("/"), "x")));
            }
            for (RecordingListener call : calls) {
                call.cancel();
                fixture.timeouts().await(serverIsReady, "the server sees the reset");
            }
        }
        assertThat(server.accepted().availablePermits()).as("connections").isEqualTo(1);
    }

    @Test
    void cancelsAtLimit_afterFurtherSettings_keepTheLimit() throws Exception {
        // T8.13
        int limit = 4;
        AtomicInteger mostOpen = new AtomicInteger();
        RawServer server = fixture.plain(Http2Peer.speaking(limit, peer -> {
            // etcd also sends this setting after it receives a large request.
            peer.send(Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, 1 << 20));
            int first = peer.awaitRequest();
            peer.head(first, 0);
            countOpenStreams(peer, first, mostOpen);
        }));
        RecordingListener first = fixture.unlimited();
        first.on(Signal.HEADERS, () -> {
            // The I/O thread is busy here, so all these requests wait in its queue.
            for (int i = 0; i < 3 * limit; i++) {
                ApacheFixtures.execute(transport, put(server.uri("/cancelled"), "x"))
                        .cancel();
            }
            clientIsReady.release();
        });
        fixture.execute(transport, get(server.uri("/first")), first);
        fixture.timeouts().await(clientIsReady, "all cancelled requests are in the queue");

        fixture.execute(transport, get(server.uri("/last"))).awaitBody("");

        assertThat(mostOpen).hasValueBetween(2, limit);
    }

    private static void countOpenStreams(Http2Peer peer, int first, AtomicInteger mostOpen) throws IOException {
        Set<Integer> open = new HashSet<>(Set.of(first));
        while (true) {
            Frame frame = peer.next();
            if (frame.type() == Frame.RST_STREAM) {
                open.remove(frame.stream());
            } else if (frame.type() == Frame.HEADERS) {
                open.add(frame.stream());
                mostOpen.accumulateAndGet(open.size(), Math::max);
                if (peer.path(frame.stream()).equals("/last")) {
                    peer.emptyResponse(frame.stream());
                    open.remove(frame.stream());
                }
            }
        }
    }

    @Test
    void cancelledUpload_sendsNothingAfterItsReset() throws Exception {
        // T8.4
        List<Integer> afterReset = new CopyOnWriteArrayList<>();
        RawServer server = fixture.plain(Http2Peer.speaking(Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, 1), peer -> {
            int upload = peer.awaitRequest();
            peer.head(upload, 0);
            peer.await(Frame.RST_STREAM);
            // Simulate a WINDOW_UPDATE that was already in flight when the client reset the stream.
            peer.send(Frame.ofNumbers(Frame.WINDOW_UPDATE, upload, 100));
            peer.send(new Frame(Frame.PING, 0, Frame.CONNECTION, new byte[Long.BYTES]));
            serverIsReady.release();
            clientIsReady.acquire();
            Frame frame = peer.next();
            for (; frame.type() != Frame.HEADERS; frame = peer.next()) {
                afterReset.add(frame.stream());
            }
            peer.emptyResponse(frame.stream());
            peer.stall();
        }));
        started(put(server.uri("/"), "beyond the window")).cancel();
        fixture.timeouts().await(serverIsReady, "the server sees the reset");

        RecordingListener next = fixture.execute(transport, get(server.uri("/")));
        clientIsReady.release();
        next.awaitBody("");

        assertThat(afterReset).containsOnly(Frame.CONNECTION);
    }

    @Test
    void responseBeforeEndOfRequest_resetsTheStream() throws Exception {
        // T8.11
        RawServer server = fixture.plain(Http2Peer.speaking(Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, 1), peer -> {
            peer.emptyResponse(peer.awaitRequest());
            peer.await(Frame.RST_STREAM);
            serverIsReady.release();
            peer.stall();
        }));

        fixture.execute(transport, put(server.uri("/"), "beyond the window")).awaitBody("");

        fixture.timeouts().await(serverIsReady, "the server sees the reset");
    }

    private static HttpRequest open(RawServer server) {
        return HttpRequest.builder("POST", server.uri("/")).openBody().build();
    }

    private RecordingListener started(HttpRequest request) throws InterruptedException {
        RecordingListener listener = fixture.execute(transport, request);
        listener.awaitHead();
        return listener;
    }
}
