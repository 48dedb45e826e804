package dev.pinwheel.etcd.transport.jdk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Calling threads that share a connection take turns reading from it. Every caller must get its response, even while
 * others are interrupted, cancel or open new streams.
 */
class ManyCallersTest {
    private static final int CALLERS = 16;
    private static final int CALLS = 150;

    @Test
    void callsOfAllKinds_onlyCancelledOnesFail() throws Exception {
        ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
        try (RawServer server = RawServer.plain(Http2Peer.speaking(peer -> {
                    while (true) {
                        int stream = peer.awaitRequest();
                        if (!peer.path(stream).equals("/silent")) {
                            peer.emptyResponse(stream);
                        }
                    }
                }));
                Transport transport = JdkFixtures.transport()) {
            List<Future<Void>> all = new ArrayList<>();
            for (int i = 0; i < CALLERS; i++) {
                SplittableRandom random = new SplittableRandom(i);
                all.add(callers.submit(() -> call(server, transport, random)));
            }
            for (Future<Void> each : all) {
                each.get(60, TimeUnit.SECONDS);
            }
        } finally {
            callers.shutdownNow();
        }
    }

    private static Void call(RawServer server, Transport transport, SplittableRandom random) throws Exception {
        for (int i = 0; i < CALLS; i++) {
            int kind = random.nextInt(20);
            String path = kind == 0 || kind == 1 ? "/silent" : "/";
            HttpRequest request = HttpRequest.builder("POST", server.uri(path)).build();
            RecordingListener listener = RecordingListener.unlimited();
            if (kind == 0) { // An asynchronous call that is cancelled without ever getting a response.
                transport.execute(request, listener);
                listener.cancel();
            } else if (kind == 1) {
                Thread.currentThread().interrupt();
                transport.executeOnCaller(request, listener);
                assertThat(Thread.interrupted()).isTrue();
            } else if (kind == 2) {
                transport.execute(request, listener);
            } else {
                transport.executeOnCaller(request, listener);
            }
            if (path.equals("/silent")) {
                listener.awaitFailure(Kind.CANCELLED);
            } else {
                listener.awaitBody("");
                assertThat(listener.awaitHead().status()).isEqualTo(200);
            }
        }
        return null;
    }
}
