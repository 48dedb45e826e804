package dev.pinwheel.etcd.tck.certification;

import static dev.pinwheel.etcd.embedded.wire.http2.Frame.ACK;
import static dev.pinwheel.etcd.embedded.wire.http2.Frame.END_STREAM;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Requests;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/** A gRPC stream, and an idle connection, that are silent from the start of the suite on. */
public final class SilentStream {
    private final AtomicInteger pingsWithStream = new AtomicInteger();
    private final AtomicInteger pingsWhileIdle = new AtomicInteger();
    private final RecordingListener listener;
    private final long opened = System.nanoTime();

    SilentStream(Fixture fixture) throws InterruptedException {
        Transport transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
        RawServer idle = fixture.plain(Http2Peer.speaking(peer -> {
            peer.emptyResponse(peer.awaitRequest());
            countPings(peer, pingsWhileIdle);
        }));
        fixture.execute(transport, Requests.get(idle.uri("/")))
                .as("a warm-up request")
                .awaitBody();
        RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
            int stream = peer.awaitRequest();
            peer.head(stream, 0);
            countPings(peer, pingsWithStream);
            peer.data(stream, END_STREAM, "late");
            peer.stall();
        }));
        HttpRequest request =
                HttpRequest.builder("POST", server.uri("/")).openBody().build();
        listener = fixture.execute(transport, request);
    }

    /** Counts pings until the client sends a part of a body. */
    private static void countPings(Http2Peer peer, AtomicInteger pings) throws IOException {
        for (Frame frame = peer.next(); frame.type() != Frame.DATA; frame = peer.next()) {
            if (frame.type() == Frame.PING && !frame.hasFlag(ACK)) {
                pings.incrementAndGet();
            }
        }
    }

    /** Ends the silence: the server answers "late". */
    public RecordingListener end() {
        listener.exchange().send(new byte[1], true);
        return listener;
    }

    public Duration age() {
        return Duration.ofNanos(System.nanoTime() - opened);
    }

    public int pingsWithStream() {
        return pingsWithStream.get();
    }

    public int pingsWhileIdle() {
        return pingsWhileIdle.get();
    }
}
