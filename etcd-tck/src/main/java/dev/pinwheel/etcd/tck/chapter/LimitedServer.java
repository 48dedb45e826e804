package dev.pinwheel.etcd.tck.chapter;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawScript;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A gRPC server that makes the client queue requests. It sends nothing, not even its TLS handshake, until
 * {@link #start} is called, and then limits the streams per connection. Thread-safe.
 */
final class LimitedServer {
    private static final String HELD = "/held/";

    private final RawServer server;
    private final CountDownLatch started = new CountDownLatch(1);
    private final Set<String> received = ConcurrentHashMap.newKeySet();
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger maxOpenStreams = new AtomicInteger();

    LimitedServer(boolean tls, int streams, Fixture fixture) {
        this.server = Grpc.server(tls, fixture, (RawScript) connection -> {
            started.await();
            Http2Peer.speaking(streams, this::serve).serve(connection);
        });
    }

    void start() {
        started.countDown();
    }

    /** Returns a new request that the server answers at once. */
    HttpRequest call() {
        return Grpc.call(server.uri("/" + requests.incrementAndGet()));
    }

    /** Returns a new request that the server never answers. */
    HttpRequest held() {
        return Grpc.call(server.uri(HELD + requests.incrementAndGet()));
    }

    /** Returns whether the whole request has arrived. */
    boolean hasReceived(HttpRequest request) {
        return received.contains(request.uri().getPath());
    }

    /** Returns the most streams that were open at once on one connection. */
    int maxOpenStreams() {
        return maxOpenStreams.get();
    }

    private void serve(Http2Peer peer) throws IOException {
        // Send more SETTINGS that omit the stream limit, as etcd does after receiving large values.
        peer.send(Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, 1024 * 1024));
        Set<Integer> open = new HashSet<>();
        while (true) {
            Frame frame = peer.next();
            int stream = frame.stream();
            if (frame.type() == Frame.HEADERS) {
                open.add(stream);
                maxOpenStreams.accumulateAndGet(open.size(), Math::max);
            } else if (frame.type() == Frame.RST_STREAM) {
                open.remove(stream);
            } else if (frame.type() == Frame.DATA && frame.hasFlag(Frame.END_STREAM) && open.contains(stream)) {
                received.add(peer.path(stream));
                if (!peer.path(stream).startsWith(HELD)) {
                    open.remove(stream);
                    peer.emptyResponse(stream);
                }
            }
        }
    }
}
