package dev.pinwheel.etcd.tck.chapter;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A gRPC server that fills the window of one stream with random bytes, and sends more as soon as the client widens the
 * window. It never ends that stream, and answers all other requests at once.
 */
final class FloodingServer {
    private static final String STREAM = "/stream";
    private static final int BYTES_BEYOND_WINDOW = 256 * 1024; // More than a transport may read ahead.

    private final Fixture fixture;
    private final RawServer server;
    private final Random random = new Random(37);
    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();
    private final AtomicInteger length = new AtomicInteger(); // Zero until the window is full.

    FloodingServer(Fixture fixture) {
        this.fixture = fixture;
        this.server = Grpc.server(fixture, this::serve);
    }

    HttpRequest stream() {
        return Grpc.stream(server.uri(STREAM));
    }

    HttpRequest call() {
        return Grpc.call(server.uri("/call"));
    }

    /** Waits until the window of the stream is full, and returns how many bytes the server sends in all. */
    int awaitFullWindow() throws InterruptedException {
        while (length.get() == 0) { // Each step has its own timeout, because a window may be large.
            int before = sent.size();
            fixture.timeouts()
                    .await(
                            () -> sent.size() > before || length.get() > 0,
                            "the server has sent enough data to fill the stream's flow-control window");
        }
        return length.get();
    }

    /** Returns the bytes of the stream that the server has sent so far. */
    byte[] sent() {
        return sent.toByteArray();
    }

    private void serve(Http2Peer peer) throws IOException {
        int stream = peer.awaitRequest();
        while (!peer.path(stream).equals(STREAM)) { // Some stacks send the call on another connection.
            peer.emptyResponse(stream);
            stream = peer.awaitRequest();
        }
        peer.head(stream, 0);
        sendWhatFits(peer, stream, Http2Peer.MAX_WINDOW);
        length.set(sent.size() + BYTES_BEYOND_WINDOW);
        while (true) {
            sendWhatFits(peer, stream, length.get());
            Frame frame = peer.next();
            if (frame.type() == Frame.HEADERS) {
                peer.emptyResponse(frame.stream());
            }
        }
    }

    private void sendWhatFits(Http2Peer peer, int stream, int limit) throws IOException {
        while (sent.size() < limit && peer.window(stream) > 0) {
            int wanted = Math.min(Frame.MAX_PAYLOAD, limit - sent.size());
            byte[] bytes = new byte[(int) Math.min(wanted, peer.window(stream))];
            random.nextBytes(bytes);
            sent.writeBytes(bytes);
            peer.data(stream, 0, bytes);
        }
    }
}
