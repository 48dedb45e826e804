package dev.pinwheel.etcd.transport.jdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.RecordingThreadFactory;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawScript;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests when connections are opened, reused and closed. */
class ConnectionLifecycleTest {
    private static final int CONNECTION = 0;
    private static final int SECONDS = 30; // Less than the default idle timeout.

    private final RecordingThreadFactory threads = new RecordingThreadFactory();

    private TransportConfig.Builder config() {
        return JdkFixtures.config().threads(threads);
    }

    private static RecordingListener post(Transport transport, RawServer server) {
        RecordingListener listener = RecordingListener.unlimited();
        transport.execute(HttpRequest.builder("POST", server.uri("/")).build(), listener);
        return listener;
    }

    private void awaitThreadsEnd() throws InterruptedException {
        for (Thread thread : threads.alive()) {
            thread.join(TimeUnit.SECONDS.toMillis(SECONDS));
        }
        assertThat(threads.alive()).isEmpty();
    }

    /** Waits until the connection's background thread is blocked waiting for data from the server. */
    private void awaitReading() {
        await().until(() -> threads.alive().stream()
                .flatMap(thread -> Arrays.stream(thread.getStackTrace()))
                .anyMatch(frame -> frame.getMethodName().equals("select")));
    }

    @Test
    @Tag("slow")
    void cancelledSilentStream_leavesIdleConnection() throws Exception {
        try (RawServer server = RawServer.plain(Http2Peer.speaking(peer -> {
                    peer.head(peer.awaitRequest(), 0);
                    peer.stall();
                }));
                Transport transport = new JdkTransportFactory()
                        .create(config().connectionIdleTimeout(Duration.ofMillis(100))
                                .build())) {
            RecordingListener silent = post(transport, server);
            silent.awaitHead();
            awaitReading();
            silent.cancel();
            assertThat(server.ended().tryAcquire(SECONDS, TimeUnit.SECONDS)).isTrue();
        }
    }

    /**
     * When a calling thread reads a PING, the ACK normally goes out with the next request. Here the server waits for
     * the ACK before it responds, so the ACK must be sent on its own.
     */
    @Test // T8.8
    @Tag("slow")
    void pingThatCallerReads_isAnsweredWithoutRequest() throws Exception {
        Frame ping = new Frame(Frame.PING, 0, CONNECTION, new byte[Long.BYTES]);
        try (RawServer server = RawServer.plain(Http2Peer.speaking(peer -> {
                    while (true) {
                        int stream = peer.awaitRequest();
                        peer.send(ping);
                        peer.await(Frame.PING);
                        peer.emptyResponse(stream);
                    }
                }));
                Transport transport = new JdkTransportFactory().create(config().build())) {
            for (int i = 0; i < 100; i++) {
                RecordingListener listener = RecordingListener.unlimited();
                transport.executeOnCaller(
                        HttpRequest.builder("POST", server.uri("/")).build(), listener);
                listener.awaitBody("");
            }
        }
    }

    @Test
    void closeAfterGoAway_endsThread() throws Exception {
        try (RawServer server = RawServer.plain(Http2Peer.speaking(peer -> {
            int stream = peer.awaitRequest();
            peer.goAway(stream);
            peer.head(stream, 0);
            peer.stall();
        }))) {
            try (Transport transport = new JdkTransportFactory().create(config().build())) {
                post(transport, server).awaitHead();
                awaitReading();
            }
            awaitThreadsEnd();
        }
    }

    @Test
    void noThreadForConnection_requestIsNeverSent() throws Exception {
        AtomicInteger created = new AtomicInteger();
        AtomicInteger requests = new AtomicInteger();
        try (RawServer server = RawServer.plain(Http2Peer.speaking(peer -> {
                    while (true) {
                        int stream = peer.awaitRequest();
                        requests.incrementAndGet();
                        peer.emptyResponse(stream);
                    }
                }));
                Transport transport = new JdkTransportFactory()
                        .create(config().threads(task -> {
                                    if (created.getAndIncrement() == 0) {
                                        throw new IllegalStateException("no thread");
                                    }
                                    return threads.newThread(task);
                                })
                                .build())) {
            TransportException failure = post(transport, server).awaitFailure(Kind.CAPACITY);
            assertThat(failure.requestNotSent()).isTrue();
            post(transport, server).awaitBody("");
            assertThat(requests).hasValue(1);
        }
    }

    @Test
    void serverThatLeavesAtOnce_isNotAskedAgainAndAgain() throws Exception {
        byte[] settingsAndGoAway = {0, 0, 0, 4, 0, 0, 0, 0, 0, 0, 0, 8, 7, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0};
        try (RawServer server = RawServer.plain((RawScript) connection -> {
                    connection.write(settingsAndGoAway);
                    connection.stall();
                });
                Transport transport = new JdkTransportFactory().create(config().build())) {
            TransportException failure = post(transport, server).awaitFailure();
            assertThat(failure.requestNotSent()).isTrue();
            assertThat(server.accepted().availablePermits()).isEqualTo(1);
        }
    }

    @Test
    void moreStreamsAllowed_waitingRequestIsSent() throws Exception {
        CountDownLatch isWaiting = new CountDownLatch(1);
        try (RawServer server = RawServer.plain(Http2Peer.speaking(1, peer -> {
                    peer.head(peer.awaitRequest(), 0);
                    isWaiting.await();
                    peer.send(Frame.ofSetting(Frame.MAX_CONCURRENT_STREAMS, 2));
                    peer.emptyResponse(peer.awaitRequest());
                    peer.stall();
                }));
                Transport transport = new JdkTransportFactory()
                        .create(config().maxConnectionsPerEndpoint(1).build())) {
            post(transport, server).awaitHead();
            RecordingListener second = post(transport, server);
            isWaiting.countDown();
            second.awaitBody("");
        }
    }

    @Test
    void interruptedThread_canWaitAgain() throws Exception {
        try (RawServer server = RawServer.plain(Http2Peer.speaking(peer -> {
                    peer.head(peer.awaitRequest(), 0);
                    peer.stall();
                }));
                Transport transport = new JdkTransportFactory().create(config().build())) {
            post(transport, server).awaitHead();
            Thread own = threads.alive().get(0);
            own.interrupt();
            await().until(() -> !own.isInterrupted());
        }
    }

    @Test
    void smallFramesWithoutDemand_areJoined() throws Exception {
        int bytes = 10_000;
        CountDownLatch hasArrived = new CountDownLatch(1);
        try (RawServer server = RawServer.plain(Http2Peer.speaking(peer -> {
                    int stream = peer.awaitRequest();
                    peer.head(stream, 0);
                    for (int i = 0; i < bytes; i++) {
                        peer.data(stream, 0, String.valueOf(i % 10));
                    }
                    peer.send(new Frame(Frame.PING, 0, CONNECTION, new byte[Long.BYTES]));
                    peer.await(Frame.PING);
                    hasArrived.countDown();
                    peer.data(stream, Http2Peer.END_STREAM, "");
                    peer.stall();
                }));
                Transport transport = new JdkTransportFactory().create(config().build())) {
            RecordingListener listener = RecordingListener.withoutDemand();
            transport.execute(HttpRequest.builder("POST", server.uri("/")).build(), listener);
            hasArrived.await();
            listener.request(Long.MAX_VALUE);
            listener.awaitBody("0123456789".repeat(bytes / 10));
            assertThat(listener.chunks()).hasSizeLessThan(10);
        }
    }
}
