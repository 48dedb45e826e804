package dev.pinwheel.etcd.embedded.wire.server;

import static dev.pinwheel.etcd.embedded.Waits.await;
import static dev.pinwheel.etcd.embedded.wire.server.Servers.bytes;
import static dev.pinwheel.etcd.embedded.wire.server.Servers.ok;
import static dev.pinwheel.etcd.embedded.wire.server.Servers.respond;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.embedded.Waits;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests pausing, resuming and stopping the HTTP server. */
final class LifecycleTest {
    private static final int A_WHILE = 200;

    private final Servers servers = new Servers();

    @AfterEach
    void stopAll() {
        servers.close();
    }

    @Test
    void pausedServer_keepsRequestsUntilResume() throws Exception {
        HttpServer server = servers.start(Servers::echo);
        try (RawClient before = new RawClient(server)) {
            before.get("/1");
            before.answer();
            server.pause();
            before.get("/2");
            try (RawClient during = new RawClient(server)) {
                during.get("/3");
                assertThat(before.isSilentFor(A_WHILE)).isTrue();
                assertThat(during.isSilentFor(A_WHILE)).isTrue();
                server.resume();
                assertThat(before.answer()).isEqualTo("200 OK|/2");
                assertThat(during.answer()).isEqualTo("200 OK|/3");
            }
        }
    }

    @Test
    void requestsOfClosedClients_areServedOnResume() throws Exception {
        BlockingQueue<String> served = new LinkedBlockingQueue<>();
        HttpServer server = servers.start((request, exchange) -> {
            served.add(request.target());
            respond(exchange, "");
        });
        server.pause();
        try (RawClient client = new RawClient(server)) {
            client.get("/gone");
        }
        assertThat(served).isEmpty();
        server.resume();

        assertThat(served.poll(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("/gone");
    }

    @Test
    void timersAndWrites_waitDuringPause() throws Exception {
        BlockingQueue<ResponseStream> open = new LinkedBlockingQueue<>();
        HttpServer server = servers.start((_, exchange) -> open.add(exchange.stream(ok())));
        try (RawClient client = new RawClient(server)) {
            client.get("/");
            client.readThrough("\r\n\r\n");
            ResponseStream stream = open.take();
            server.pause();
            server.pause();
            server.schedule(Duration.ZERO, () -> stream.write(bytes("timer")));
            stream.write(bytes("event"));
            assertThat(client.isSilentFor(A_WHILE)).isTrue();
            assertThat(stream.pendingWrites()).isEqualTo(1);
            server.resume();
            client.readThrough("event");
            client.readThrough("timer");
        }
    }

    @Test
    void serverPausesItself_afterTheCallback() throws Exception {
        CompletableFuture<HttpServer> self = new CompletableFuture<>();
        HttpServer server = servers.start((_, exchange) -> {
            self.join().pause();
            respond(exchange, "last");
        });
        self.complete(server);
        try (RawClient client = new RawClient(server)) {
            client.send(RawClient.GET);
            assertThat(client.answer()).isEqualTo("200 OK|last");
            client.send(RawClient.GET);
            assertThat(client.isSilentFor(A_WHILE)).isTrue();
            server.resume();
            assertThat(client.answer()).isEqualTo("200 OK|last");
        }
    }

    @Test
    void resetBeforePause_isSent() throws Exception {
        CompletableFuture<HttpServer> self = new CompletableFuture<>();
        HttpServer server = servers.start((_, exchange) -> {
            exchange.connection().reset();
            self.join().pause();
        });
        self.complete(server);
        try (RawClient client = new RawClient(server)) {
            client.send(RawClient.GET);
            assertThat(client.rest()).isEqualTo("<reset>");
        }
    }

    @Test
    void stop_closesConnections_andEndsThread() throws Exception {
        HttpServer server = servers.start(Servers::echo);
        try (RawClient idle = new RawClient(server)) {
            idle.get("/");
            assertThat(idle.answer()).isEqualTo("200 OK|/");
            server.stop();
            server.stop();
            assertThat(servers.threads()).isEmpty();
            assertThat(idle.rest()).isEqualTo("<end>");
        }
        assertThatThrownBy(() -> new RawClient(server)).isInstanceOf(ConnectException.class);
    }

    @Test
    void stop_endsStreams_andCallsOnClientGone() throws Exception {
        BlockingQueue<String> response = new LinkedBlockingQueue<>();
        HttpServer server = servers.start((_, exchange) -> {
            exchange.onClientGone(() -> response.add("gone"));
            exchange.stream(ok()).write(bytes("event"));
        });
        try (RawClient client = new RawClient(server)) {
            client.send(RawClient.GET);
            client.readThrough("event\r\n");
            server.stop();
            assertThat(response).containsExactly("gone");
            assertThat(client.rest()).isEqualTo("<end>");
        }
    }

    @Test
    void stop_withUnreadBytes_resetsConnection() throws Exception {
        HttpServer server = servers.start(Servers::echo);
        try (RawClient client = new RawClient(server)) {
            client.get("/");
            assertThat(client.answer()).isEqualTo("200 OK|/");
            server.pause();
            client.get("/unread");
            server.stop();
            assertThat(client.rest()).isEqualTo("<reset>");
        }
    }

    @Test
    void resetConnections_resetsOnlyOpenConnections() throws Exception {
        HttpServer server = servers.start(Servers::echo);
        try (RawClient before = new RawClient(server)) {
            before.get("/");
            assertThat(before.answer()).isEqualTo("200 OK|/");
            server.resetConnections();
            assertThat(before.rest()).isEqualTo("<reset>");
        }
        try (RawClient after = new RawClient(server)) {
            after.get("/");
            assertThat(after.answer()).isEqualTo("200 OK|/");
        }
    }

    @Test
    void stopWhilePaused_resetsUnacceptedConnections() throws Exception {
        HttpServer server = servers.start(Servers::echo);
        server.pause();
        try (RawClient client = new RawClient(server)) {
            client.send(RawClient.GET);
            server.stop();
            assertThat(client.rest()).isEqualTo("<reset>");
        }
        assertThat(servers.threads()).isEmpty();
        server.pause();
        server.resume();
        server.schedule(Duration.ZERO, () -> {});
    }

    @Test
    void serverStopsItself() throws Exception {
        CompletableFuture<HttpServer> self = new CompletableFuture<>();
        BlockingQueue<Boolean> refused = new LinkedBlockingQueue<>();
        HttpServer server = servers.start((_, exchange) -> {
            self.join().stop();
            refused.add(isRefused(self.join()));
            respond(exchange, "never");
        });
        self.complete(server);
        try (RawClient client = new RawClient(server);
                RawClient other = new RawClient(server)) {
            client.send(RawClient.GET);
            assertThat(client.rest()).isEqualTo("<end>");
            // The other connection is reset if the server had not accepted it yet.
            assertThat(other.rest()).isIn("<end>", "<reset>");
        }
        assertThat(refused.poll(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        await().untilAsserted(() -> assertThat(servers.threads()).isEmpty());
    }

    @Test
    void restartOnSamePort_succeedsEachTime() throws Exception {
        HttpServer server = servers.start(Servers::echo);
        for (int i = 0; i < 50; i++) {
            try (RawClient client = new RawClient(server)) {
                client.get("/" + i);
                assertThat(client.answer()).isEqualTo("200 OK|/" + i);
                server.stop();
                assertThat(client.rest()).isEqualTo("<end>");
            }
            server = servers.start(server.address(), servers.config(), Servers::echo);
        }
        assertThat(servers.threads()).hasSize(1);
    }

    @Test
    void stop_underLoad_closesAllConnections() throws Exception {
        HttpServer server = servers.start(Servers::echo);
        List<RawClient> clients = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            clients.add(new RawClient(server));
            clients.get(i).send(RawClient.GET);
        }
        server.stop();

        for (RawClient client : clients) {
            // Either a close or a reset is fine, as long as the read doesn't time out.
            assertThat(client.rest()).matches("(?s).*<(end|reset)>");
            client.close();
        }
    }

    private static boolean isRefused(HttpServer server) {
        try {
            new RawClient(server).close();
            return false;
        } catch (IOException refused) {
            return true;
        }
    }
}
