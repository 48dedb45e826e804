package dev.pinwheel.etcd.transport.jdk;

import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.config;
import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.post;
import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Route;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.RecordingThreadFactory;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.net.InetAddress;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests which requests share a connection, and that a route with a higher generation number retires older connections.
 */
class RoutesTest {
    private static final Optional<InetAddress> LOOPBACK = Optional.of(InetAddress.getLoopbackAddress());

    private final RecordingThreadFactory threads = new RecordingThreadFactory();

    private JdkTransport transport() {
        return new JdkTransport(
                config().maxConnectionsPerEndpoint(1).threads(threads).build());
    }

    private static HttpRequest.Builder generation(RawServer server, long number) {
        return post(server).route(new Route(LOOPBACK, number));
    }

    private static RawServer answering() {
        return RawServer.plain(Http2Peer.speaking(JdkFixtures::answerAll));
    }

    @Test
    void address_isUsedWithoutLookUp() throws Exception {
        try (RawServer server = answering();
                JdkTransport transport = transport()) {
            URI unknown = URI.create("http://etcd.invalid:" + server.uri("/").getPort() + "/");
            start(transport, post(server).uri(unknown).route(new Route(LOOPBACK, 0)))
                    .awaitBody("");
        }
    }

    @Test
    void onlyEqualRoutes_shareConnection() throws Exception {
        try (RawServer server = answering();
                JdkTransport transport = transport()) {
            for (int i = 0; i < 3; i++) {
                start(transport, post(server)).awaitBody("");
                // This route has a different address, so it does not replace the first connection.
                start(transport, generation(server, 7)).awaitBody("");
            }
            assertThat(server.accepted().availablePermits()).isEqualTo(2);
        }
    }

    @Test
    void newGeneration_closesOldConnectionAfterItsExchange() throws Exception {
        CountDownLatch mayEnd = new CountDownLatch(1);
        try (RawServer server = RawServer.plain(Http2Peer.speaking(1, peer -> {
                    int stream = peer.awaitRequest();
                    peer.head(stream, 0);
                    mayEnd.await();
                    peer.data(stream, Http2Peer.END_STREAM, "done");
                    peer.stall();
                }));
                JdkTransport transport = transport()) {
            RecordingListener old = start(transport, generation(server, 0));
            old.awaitHead();
            start(transport, generation(server, 1)).awaitHead();
            mayEnd.countDown();
            old.awaitBody("done");
            await().until(() -> server.openConnections() == 1 && transport.destinations() == 1);
        }
    }

    @Test
    void lateRequestOfOldGeneration_leavesNoConnection() throws Exception {
        try (RawServer server = answering();
                JdkTransport transport = transport()) {
            start(transport, generation(server, 1)).awaitBody("");
            RecordingListener late = RecordingListener.unlimited();
            transport.executeOnCaller(generation(server, 0).build(), late);
            late.awaitBody("");
            await().until(() -> server.ended().availablePermits() == 1);
            start(transport, generation(server, 1)).awaitBody("");
            assertThat(server.accepted().availablePermits()).isEqualTo(2);
        }
    }

    @Test
    void oldConnectionWithFullSocket_isClosed() throws Exception {
        try (RawServer server = JdkFixtures.serverThatStopsReading();
                JdkTransport transport = transport()) {
            RecordingListener first = start(transport, generation(server, 0));
            first.awaitHead();
            Thread old = threads.alive().get(0);
            RecordingListener large = start(transport, generation(server, 0).body(new byte[16 << 20]));
            start(transport, generation(server, 1)).awaitHead();
            first.cancel();
            large.cancel();
            await().until(() -> !old.isAlive());
        }
    }

    @Test
    void refusedConnection_leavesNothingAndCanBeTriedAgain() throws Exception {
        try (RawServer server = answering();
                JdkTransport transport = transport()) {
            server.refuse();
            for (int i = 0; i < 2; i++) {
                start(transport, generation(server, 0)).awaitFailure(Kind.CONNECT_FAILED);
                assertThat(transport.destinations()).isZero();
            }
        }
    }

    @Test
    @Tag("slow")
    void manyGenerations_leaveOneConnection() throws Exception {
        assertNothingPilesUp(100);
    }

    @Test
    @Tag("full")
    void tenThousandGenerations_leaveOneConnection() throws Exception {
        assertNothingPilesUp(10_000);
    }

    private void assertNothingPilesUp(int generations) throws Exception {
        try (RawServer server = answering();
                JdkTransport transport = transport()) {
            for (int i = 0; i < generations; i++) {
                start(transport, generation(server, i)).awaitBody("");
            }
            assertThat(server.accepted().availablePermits()).isEqualTo(generations);
            await().until(() -> server.openConnections() == 1
                    && transport.destinations() == 1
                    && threads.alive().size() == 1);
        }
    }
}
