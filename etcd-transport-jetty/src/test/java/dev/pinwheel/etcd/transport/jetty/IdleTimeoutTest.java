package dev.pinwheel.etcd.transport.jetty;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Signal;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Script;
import dev.pinwheel.etcd.transport.jetty.ConnectAttempt.SocketEndPoint;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.client.AbstractConnectionPool;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.io.Connection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests races between a request and its connection's idle timeout (T6.5). The tests trigger the timeout themselves
 * instead of waiting for Jetty's timer.
 */
class IdleTimeoutTest {
    private final List<HttpClient> clients = new CopyOnWriteArrayList<>();
    private final List<SocketEndPoint> sockets = new CopyOnWriteArrayList<>();
    private final Semaphore asked = new Semaphore(0);
    private final Semaphore mayAnswer = new Semaphore(0);
    private final Fixture fixture = JettyFixtures.fixture(new JettyTransportFactory().customize(this::observe));

    @AfterEach
    void close() {
        fixture.close();
    }

    @ParameterizedTest
    @CsvSource({"false, OFF", "true, OFF", "false, PRIOR_KNOWLEDGE", "true, PRIOR_KNOWLEDGE"})
    @Tag("slow")
    void timerThatComesAfterRequest_sparesIt(boolean isEncrypted, Http2 mode) throws Exception {
        RawServer server = server(isEncrypted, mode);
        Transport transport = transportWithIdleConnection(server, mode);
        RecordingListener listener = fixture.execute(transport, get(server.uri("/")));
        fixture.timeouts().await(asked, "the server has the request");
        // Wait briefly, because Jetty ignores an idle timeout during a request's first millisecond anyway.
        fixture.timeouts().pause(Duration.ofMillis(20));

        endIdleTimeout();
        mayAnswer.release();

        listener.awaitBody("x");
        assertThat(server.accepted().availablePermits()).as("connections").isEqualTo(1);
    }

    /**
     * An expired connection must not be reused even if it is still open, as happens when the timer is slow to close it.
     * In this test, Jetty keeps it open because it was used recently.
     */
    @ParameterizedTest
    @CsvSource({"false, OFF", "true, OFF", "false, PRIOR_KNOWLEDGE", "true, PRIOR_KNOWLEDGE"})
    @Tag("slow")
    void requestThatComesAfterTimer_getsNewConnection(boolean isEncrypted, Http2 mode) throws Exception {
        RawServer server = server(isEncrypted, mode);
        Transport transport = transportWithIdleConnection(server, mode);

        // Retry, because the timeout has no effect until the thread that opened the connection has finished with it.
        await().untilAsserted(() -> {
            endIdleTimeout();
            mayAnswer.release();
            fixture.execute(transport, get(server.uri("/"))).awaitBody("x");
            assertThat(server.accepted().availablePermits()).as("connections").isEqualTo(2);
        });

        sockets.get(0).setIdleTimeout(1);
        fixture.timeouts().await(server.ended(), "the expired connection is closed");
    }

    @Test
    void timerAfterGoAway_sparesOpenStream() throws Exception {
        RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
            int stream = peer.awaitRequest();
            peer.head(stream, 0);
            awaitPermission();
            peer.goAway(Integer.MAX_VALUE); // This is the first step of a graceful shutdown.
            awaitPermission();
            peer.data(stream, Http2Peer.END_STREAM, "x");
            peer.stall();
        }));
        Transport transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
        RecordingListener listener = fixture.execute(transport, get(server.uri("/")));
        listener.awaitHead();
        mayAnswer.release();
        await().until(() -> pool().getConnectionCount() == 0);

        sockets.get(0).setIdleTimeout(1);
        assertThat(listener.endsWithin(Duration.ofMillis(300)))
                .as("the exchange is cut")
                .isFalse();
        mayAnswer.release();

        listener.awaitBody("x");
    }

    /**
     * Jetty removes a stream as soon as its last bytes are read, so the connection looks idle before the listener has
     * received {@code onComplete}.
     */
    @Test
    void timerDuringLastBytesAfterGoAway_sparesResponse() throws Exception {
        RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
            int stream = peer.awaitRequest();
            peer.head(stream, 0);
            peer.goAway(Integer.MAX_VALUE);
            awaitPermission();
            peer.data(stream, Http2Peer.END_STREAM, "x");
            peer.stall();
        }));
        Transport transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
        RecordingListener listener = RecordingListener.unlimited().on(Signal.DATA, () -> {
            sockets.get(0).setIdleTimeout(1);
            await().pollInSameThread()
                    .until(() ->
                            sockets.get(0).getIdleFor() > 0 || !sockets.get(0).isOpen());
            endIdleTimeout();
        });
        fixture.execute(transport, get(server.uri("/")), listener).awaitHead();
        await().until(() -> pool().getConnectionCount() == 0);

        mayAnswer.release();

        listener.awaitBody("x");
    }

    private AbstractConnectionPool pool() {
        HttpClient client = clients.get(clients.size() - 1);
        return (AbstractConnectionPool) client.getDestinations().get(0).getConnectionPool();
    }

    private void endIdleTimeout() {
        sockets.get(0).onIdleExpired(new TimeoutException("Idle timeout expired"));
    }

    private void observe(HttpClient client) {
        clients.add(client);
        client.addBean(new Connection.Listener() {
            @Override
            public void onOpened(Connection connection) {
                if (connection.getEndPoint() instanceof SocketEndPoint socket) {
                    sockets.add(socket);
                }
            }
        });
    }

    private Transport transportWithIdleConnection(RawServer server, Http2 mode) throws Exception {
        Transport transport = fixture.transport(
                options -> options.tls(fixture.certificates().client()).http2(mode));
        mayAnswer.release();
        fixture.execute(transport, get(server.uri("/warm"))).awaitBody("x");
        asked.acquire();
        await().until(() -> pool().getIdleConnectionCount() == 1);
        return transport;
    }

    private RawServer server(boolean isEncrypted, Http2 mode) {
        Script script = mode == Http2.OFF ? http1() : http2();
        return isEncrypted
                ? fixture.tls(fixture.certificates().server().agreeingTo(mode == Http2.OFF ? "http/1.1" : "h2"), script)
                : fixture.plain(script);
    }

    private Script http1() {
        return connection -> {
            while (true) {
                connection.readRequest();
                awaitPermission();
                connection.write(ok("x"));
            }
        };
    }

    private Script http2() {
        return Http2Peer.speaking(peer -> {
            while (true) {
                int stream = peer.awaitRequest();
                awaitPermission();
                peer.head(stream, 0);
                peer.data(stream, Http2Peer.END_STREAM, "x");
            }
        });
    }

    private void awaitPermission() throws InterruptedException {
        asked.release();
        mayAnswer.acquire();
    }
}
