package dev.pinwheel.etcd.transport.apache;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Cancels many streams while an upload fills the socket. Resetting them must not trigger HttpCore's PING flood
 * protection.
 */
@Tag("slow")
class FullSocketTest {
    private static final int CANCELLED = 600;
    private static final int UPLOAD = 1; // The upload's stream ID.
    private static final int UPLOAD_BYTES = 32 * 1024 * 1024;

    /** The number of I/O events needed to fill the socket. The client writes one upload frame per event. */
    private static final int EVENTS = 1_000;

    @AutoClose
    private final Fixture fixture = ApacheFixtures.fixture(new ApacheTransportFactory());

    private final Transport transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
    private final CompletableFuture<Http2Peer> notReading = new CompletableFuture<>();
    private final Semaphore mayRead = new Semaphore(0);
    private final AtomicInteger resets = new AtomicInteger();

    @Test
    void manyResets_arriveDuringTheUpload_whichSucceeds() throws Exception {
        // T4.3, T8.4
        Frame settings =
                Frame.ofSettings(Map.of(Frame.MAX_CONCURRENT_STREAMS, 2L * CANCELLED, Frame.INITIAL_WINDOW_SIZE, 1L));
        RawServer server = fixture.plain(Http2Peer.speaking(settings, this::serve));
        RecordingListener upload = fixture.execute(
                transport,
                HttpRequest.builder("POST", server.uri("/"))
                        .body(new byte[UPLOAD_BYTES])
                        .build());
        upload.awaitHead();
        List<RecordingListener> calls = new ArrayList<>();
        for (int i = 0; i < CANCELLED; i++) {
            calls.add(fixture.execute(transport, get(server.uri("/"))));
        }
        fixture.timeouts().await(notReading::isDone, "all requests arrive");
        causeEvents(upload, EVENTS);

        calls.forEach(RecordingListener::cancel);
        causeEvents(upload, 2);
        mayRead.release();

        upload.awaitBody("x".repeat(EVENTS + 2));
        assertThat(resets).hasValue(CANCELLED);
    }

    private void causeEvents(RecordingListener upload, int count) throws IOException, InterruptedException {
        for (int i = 0; i < count; i++) {
            long before = upload.bodyLength();
            notReading.join().data(UPLOAD, 0, "x");
            upload.awaitUntil(() -> upload.bodyLength() > before, "the client reads a byte");
        }
    }

    private void serve(Http2Peer peer) throws IOException, InterruptedException {
        peer.stopUpdatingStreams();
        peer.head(peer.awaitRequest(), 0);
        for (int i = 0; i < CANCELLED; i++) {
            peer.awaitRequest();
        }
        peer.send(Frame.ofNumbers(Frame.WINDOW_UPDATE, Frame.CONNECTION, UPLOAD_BYTES));
        peer.send(Frame.ofNumbers(Frame.WINDOW_UPDATE, UPLOAD, UPLOAD_BYTES));
        notReading.complete(peer);
        mayRead.acquire();
        Frame frame;
        do {
            frame = peer.next();
            if (frame.type() == Frame.RST_STREAM) {
                resets.incrementAndGet();
            }
        } while (frame.stream() != UPLOAD || !frame.hasFlag(Frame.END_STREAM));
        peer.data(UPLOAD, Frame.END_STREAM, "");
        peer.stall();
    }
}
