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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CallerWakeupsTest {
    private static final URI SERVER = URI.create("http://localhost");

    private final CallerWakeups wakeups = new CallerWakeups();
    private final Thread sleeping = new Thread(() -> {});
    private final List<Runnable> tasks = new ArrayList<>();

    private Stream stream(RecordingListener listener, @Nullable Thread caller) {
        return new Stream(
                HttpRequest.builder("POST", SERVER).build(),
                new OpenExchanges().start(listener).orElseThrow(),
                tasks::add,
                caller,
                new ConnectionPool(SERVER, Route.DEFAULT, JdkFixtures.config().build(), _ -> {}));
    }

    @Test
    void responseInParts_wakesItsCallerOnce() {
        Stream stream = stream(RecordingListener.unlimited(), sleeping);
        wakeups.add(stream);
        wakeups.report();
        assertThat(tasks).isEmpty();

        stream.complete();
        wakeups.add(stream);
        wakeups.report();
        assertThat(tasks).hasSize(1);
        assertThat(wakeups.isHolding()).isFalse();
    }

    @Test
    void otherListeners_hearOfEachPartAtOnce() {
        wakeups.add(stream(RecordingListener.withoutDemand(), sleeping));
        wakeups.add(stream(RecordingListener.unlimited(), Thread.currentThread()));
        wakeups.add(stream(RecordingListener.unlimited(), null));
        wakeups.report();
        assertThat(tasks).hasSize(3);
    }

    /** Only one thread reads the connection, so at least one of the two callers is parked and must be woken. */
    @Test
    @Tag("slow")
    void headsWithoutTheRest_reachAllCallers() throws Exception {
        ExecutorService callers = Executors.newCachedThreadPool();
        try (RawServer server = RawServer.plain(Http2Peer.speaking(peer -> {
                    int first = peer.awaitRequest();
                    peer.head(peer.awaitRequest(), 0);
                    peer.head(first, 0);
                    peer.stall();
                }));
                Transport transport = JdkFixtures.transport()) {
            List<RecordingListener> listeners = List.of(RecordingListener.unlimited(), RecordingListener.unlimited());
            HttpRequest request = JdkFixtures.post(server).build();
            listeners.forEach(listener -> callers.execute(() -> transport.executeOnCaller(request, listener)));
            for (RecordingListener listener : listeners) {
                assertThat(listener.awaitHead().status()).isEqualTo(200);
            }
        } finally {
            callers.shutdownNow();
        }
    }
}
