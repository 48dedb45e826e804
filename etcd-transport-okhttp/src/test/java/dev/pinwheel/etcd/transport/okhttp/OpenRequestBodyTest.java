package dev.pinwheel.etcd.transport.okhttp;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Route;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import okhttp3.Call;
import okhttp3.Connection;
import okhttp3.EventListener;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OpenRequestBodyTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void endedExchange_doesNotKeepConnection(boolean isCancelled) throws Exception {
        // T7.4
        try (Fixture fixture = OkHttpFixtures.fixture()) {
            RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
                int stream = peer.awaitRequest();
                if (isCancelled) {
                    peer.head(stream, 0);
                } else {
                    peer.emptyResponse(stream);
                }
                peer.stall();
            }));
            Transport transport = fixture.transport(
                    options -> options.http2(Http2.PRIOR_KNOWLEDGE).connectionIdleTimeout(Duration.ofMillis(100)));
            RecordingListener listener = fixture.execute(
                    transport,
                    HttpRequest.builder("POST", server.uri("/")).openBody().build());
            listener.awaitHead();
            if (isCancelled) {
                listener.cancel();
            }
            listener.awaitEnd();
            fixture.timeouts().await(server.ended(), "the idle connection is closed");
        }
    }

    /** On its own, OkHttp would hang here: it waits for a WINDOW_UPDATE without flushing the data it has written. */
    @Test
    void partBeyondASmallWindow_arrives() throws Exception {
        // T8.3
        try (Fixture fixture = OkHttpFixtures.fixture()) {
            Frame smallWindow = Frame.ofSetting(Frame.INITIAL_WINDOW_SIZE, 1_000);
            RawServer server = fixture.plain(Http2Peer.speaking(smallWindow, peer -> {
                peer.emptyResponse(peer.awaitRequest());
                int stream = peer.awaitRequest();
                peer.head(stream, 0);
                peer.data(stream, Http2Peer.END_STREAM, peer.awaitBody(stream).length + " bytes");
                peer.stall();
            }));
            Transport transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
            fixture.execute(transport, get(server.uri("/"))).awaitBody("");
            RecordingListener listener = fixture.execute(
                    transport,
                    HttpRequest.builder("POST", server.uri("/")).openBody().build());
            listener.awaitHead();

            listener.exchange().send(new byte[50_000], true);

            listener.awaitBody("50000 bytes");
        }
    }

    @Test
    void connectionOfAnOldRoute_closesAfterItsLateRelease() throws Exception {
        // T9.3
        Semaphore mayRelease = new Semaphore(0);
        EventListener slowWriter = new EventListener() {
            @Override
            public void requestBodyEnd(Call call, long bytes) {
                mayRelease.acquireUninterruptibly();
            }
        };
        try (Fixture fixture = OkHttpFixtures.fixture(builder -> builder.eventListener(slowWriter))) {
            RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
                peer.head(peer.awaitRequest(), 0);
                peer.stall();
            }));
            Transport transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
            RecordingListener old = fixture.execute(
                    transport,
                    HttpRequest.builder("POST", server.uri("/")).openBody().build());
            old.awaitHead();
            old.cancel();
            old.awaitEnd();
            Route newer = new Route(Optional.empty(), 1);
            fixture.execute(
                            transport,
                            HttpRequest.builder("GET", server.uri("/"))
                                    .route(newer)
                                    .build())
                    .awaitHead();

            mayRelease.release();

            fixture.timeouts().await(server.ended(), "the old connection is closed");
        }
    }

    /**
     * OkHttp logs a leak warning if the connection is not released. The test repeats because the release races with the
     * shutdown of the transport's threads.
     */
    @RepeatedTest(20)
    void closedTransport_releasesTheConnection() throws Exception {
        Semaphore released = new Semaphore(0);
        EventListener releases = new EventListener() {
            @Override
            public void connectionReleased(Call call, Connection connection) {
                released.release();
            }
        };
        try (Fixture fixture = OkHttpFixtures.fixture(builder -> builder.eventListener(releases))) {
            closeDuringExchange(fixture);

            fixture.timeouts().await(released, "OkHttp has released the connection");
        }
    }

    @RepeatedTest(20)
    void closedTransport_endsTheExchangeIfAnEventListenerThrows() throws Exception {
        EventListener throwing = new EventListener() {
            @Override
            public void requestBodyEnd(Call call, long bytes) {
                throw new IllegalStateException("thrown by the test");
            }
        };
        try (Fixture fixture = OkHttpFixtures.fixture(builder -> builder.eventListener(throwing))) {
            closeDuringExchange(fixture).awaitFailure(Kind.CLOSED);
        }
    }

    private static RecordingListener closeDuringExchange(Fixture fixture) throws Exception {
        RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
            peer.head(peer.awaitRequest(), 0);
            peer.stall();
        }));
        Transport transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
        HttpRequest request =
                HttpRequest.builder("POST", server.uri("/")).openBody().build();
        RecordingListener listener = fixture.execute(transport, request);
        listener.awaitHead();
        transport.close();
        return listener;
    }
}
