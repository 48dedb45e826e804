package dev.pinwheel.etcd.transport.okhttp;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Cancelling must immediately wake a caller that is waiting for a connection, or short deadlines would be missed
 * (T4.3).
 */
@Tag("real-time")
class CancelledWaitTest {
    private static final int CALLS = 7;
    private static final URI UNRESOLVED = URI.create("http://hangs.test/");

    private final CompletableFuture<List<InetAddress>> lookup = new CompletableFuture<>();
    private final Fixture fixture = OkHttpFixtures.fixture(builder -> builder.dns(
            host -> host.equals(UNRESOLVED.getHost()) ? lookup.join() : List.of(InetAddress.getByName(host))));
    private final Transport transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));

    @AfterEach
    void close() {
        lookup.complete(List.of());
        fixture.close();
    }

    @Test
    void waitForTheResolver_endsAtOnce() throws Exception {
        assertEndsAtOnce(UNRESOLVED, CancellableDns.class);
    }

    @Test
    void waitForTheConnectOfAnotherCall_endsAtOnce() throws Exception {
        callUntilItWaits(UNRESOLVED, CancellableDns.class);
        assertEndsAtOnce(UNRESOLVED, ConnectQueue.class);
    }

    @Test
    void waitForTheServersSettings_endsAtOnce() throws Exception {
        RawServer server = fixture.plain(connection -> connection.stall());
        assertEndsAtOnce(server.uri("/"), StreamLimit.class);
    }

    private void assertEndsAtOnce(URI uri, Class<?> waitsIn) throws Exception {
        List<Duration> times = new ArrayList<>();
        for (int i = 0; i < CALLS; i++) {
            RecordingListener listener = callUntilItWaits(uri, waitsIn);
            long start = System.nanoTime();
            listener.cancel();
            assertThat(listener.awaitFailure(Kind.CANCELLED).requestNotSent()).isTrue();
            times.add(Duration.ofNanos(System.nanoTime() - start));
        }
        Collections.sort(times);
        assertThat(times.get(CALLS / 2)).as("the median of %s", times).isLessThan(Duration.ofMillis(50));
    }

    private RecordingListener callUntilItWaits(URI uri, Class<?> waitsIn) throws InterruptedException {
        RecordingListener listener = fixture.unlimited();
        Thread caller =
                Thread.ofPlatform().name("caller").daemon().start(() -> transport.executeOnCaller(get(uri), listener));
        fixture.timeouts().await(() -> isWaiting(caller, waitsIn), "the caller waits");
        return listener;
    }

    private static boolean isWaiting(Thread thread, Class<?> waitsIn) {
        return thread.getState() != Thread.State.RUNNABLE
                && Stream.of(thread.getStackTrace())
                        .map(StackTraceElement::getClassName)
                        .anyMatch(waitsIn.getName()::equals);
    }
}
