package dev.pinwheel.etcd.transport.jdk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Route;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.support.OpenExchanges;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class NewsTest {
    private static final URI SERVER = URI.create("http://localhost");

    private final News news = new News();
    private final Thread sleeping = new Thread(() -> {});
    private final List<Runnable> wakeUps = new ArrayList<>();

    private Stream stream(RecordingListener listener, @Nullable Thread caller) {
        return new Stream(
                HttpRequest.builder("POST", SERVER).build(),
                new OpenExchanges().start(listener).orElseThrow(),
                wakeUps::add,
                caller,
                new ConnectionPool(SERVER, Route.DEFAULT, Scripted.config().build(), empty -> {}));
    }

    @Test
    void responseInParts_wakesItsCallerOnce() {
        Stream stream = stream(RecordingListener.unlimited(), sleeping);
        news.add(stream);
        news.report();
        assertThat(wakeUps).isEmpty();

        stream.complete();
        news.add(stream);
        news.report();
        assertThat(wakeUps).hasSize(1);
        assertThat(news.isHolding()).isFalse();
    }

    @Test
    void otherListeners_hearOfEachPartAtOnce() {
        news.add(stream(RecordingListener.withoutDemand(), sleeping));
        news.add(stream(RecordingListener.unlimited(), Thread.currentThread()));
        news.add(stream(RecordingListener.unlimited(), null));
        news.report();
        assertThat(wakeUps).hasSize(3);
    }

    /** One of the two callers sleeps, whichever thread reads. */
    @Test
    void headsWithoutTheRest_reachAllCallers() throws Exception {
        ExecutorService callers = Executors.newCachedThreadPool();
        try (RawServer server = RawServer.plain(Http2Peer.speaking(peer -> {
                    int first = peer.awaitRequest();
                    peer.head(peer.awaitRequest(), 0);
                    peer.head(first, 0);
                    peer.stall();
                }));
                Transport transport = Scripted.transport()) {
            List<RecordingListener> listeners = List.of(RecordingListener.unlimited(), RecordingListener.unlimited());
            HttpRequest request = Scripted.post(server).build();
            listeners.forEach(listener -> callers.execute(() -> transport.executeOnCaller(request, listener)));
            for (RecordingListener listener : listeners) {
                assertThat(listener.awaitHead().status()).isEqualTo(200);
            }
        } finally {
            callers.shutdownNow();
        }
    }
}
