package dev.pinwheel.etcd.embedded.wire.server;

import static dev.pinwheel.etcd.embedded.wire.server.Servers.bytes;
import static dev.pinwheel.etcd.embedded.wire.server.Servers.ok;
import static dev.pinwheel.etcd.embedded.wire.server.Servers.respond;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.embedded.request.Headers;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests what clients see when a handler makes the HTTP server misbehave. */
final class FaultsTest {
    private static final int A_WHILE = 200;

    private final Servers servers = new Servers();

    @AfterEach
    void stopAll() {
        servers.close();
    }

    @Test
    void resetBeforeResponse() throws Exception {
        seen((_, exchange) -> exchange.connection().reset(), "<reset>");
    }

    @Test
    void closedWithoutResponse() throws Exception {
        seen((_, exchange) -> exchange.connection().close(), "<end>");
    }

    @Test
    void closedInHead() throws Exception {
        seen(
                (_, exchange) -> {
                    exchange.connection().writeRaw(bytes("HTTP/1.1 200 O"));
                    exchange.connection().close();
                },
                "HTTP/1.1 200 O<end>");
    }

    @Test
    void truncatedBody() throws Exception {
        seen(
                (_, exchange) -> {
                    Headers lie = Headers.of("Content-Length", "9").with("Date", "d");
                    exchange.respond(ResponseHead.of(200, lie), bytes("body"));
                    exchange.connection().close();
                },
                "HTTP/1.1 200 OK\r\nContent-Length: 9\r\nDate: d\r\n\r\nbody<end>");
    }

    @Test
    void truncatedChunkedBody() throws Exception {
        seen(
                (_, exchange) -> {
                    Headers dated = Headers.of("Date", "d");
                    exchange.stream(ResponseHead.of(200, dated)).write(bytes("body"));
                    exchange.connection().close();
                },
                "HTTP/1.1 200 OK\r\nDate: d\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nbody\r\n<end>");
    }

    @Test
    void garbage() throws Exception {
        seen(
                (_, exchange) -> {
                    exchange.connection().writeRaw(bytes("\u0000\u00ff\r\n\r\n"));
                    exchange.connection().close();
                },
                "\u0000\u00ff\r\n\r\n<end>");
    }

    @Test
    void invalidBytesBetweenChunks() throws Exception {
        seen(
                (_, exchange) -> {
                    ResponseStream stream = exchange.stream(ResponseHead.of(200, Headers.of("Date", "d")));
                    stream.write(bytes("a"));
                    exchange.connection().writeRaw(bytes("zz\r\n"));
                    exchange.connection().close();
                },
                "HTTP/1.1 200 OK\r\nDate: d\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\nzz\r\n<end>");
    }

    @Test
    void noResponse() throws Exception {
        try (RawClient client = new RawClient(servers.start((_, _) -> {}))) {
            client.send(RawClient.GET);
            assertThat(client.isSilentFor(A_WHILE)).isTrue();
        }
    }

    @Test
    void slowResponse_stallsInHead() throws Exception {
        HttpServer server = servers.start((_, exchange) -> {
            ServerConnection connection = exchange.connection();
            connection.writeRaw(bytes("HTTP"));
            connection.schedule(Duration.ofMillis(10), () -> connection.writeRaw(bytes("_")));
            connection.schedule(Duration.ofMillis(20), () -> connection.writeRaw(bytes("/1.1")));
        });
        try (RawClient client = new RawClient(server)) {
            client.send(RawClient.GET);
            assertThat(client.read(9)).isEqualTo("HTTP_/1.1");
            assertThat(client.isSilentFor(A_WHILE)).isTrue();
        }
    }

    @Test
    void delayedResponse() throws Exception {
        HttpServer server = servers.start((_, exchange) ->
                exchange.connection().schedule(Duration.ofMillis(30), () -> respond(exchange, "late")));
        try (RawClient client = new RawClient(server)) {
            long start = System.nanoTime();
            client.send(RawClient.GET);
            assertThat(client.answer()).isEqualTo("200 OK|late");
            assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(30_000_000);
        }
    }

    @Test
    void resetOnAccept() throws Exception {
        HttpServer server = servers.start(new OnAccept());

        assertThat(RawClient.connectAndRead(server.address().getPort())).isEqualTo("<reset>");
    }

    @Test
    void slowDown_endsWithSpeedUp() throws Exception {
        BlockingQueue<ServerConnection> slow = new LinkedBlockingQueue<>();
        HttpServer server = servers.start((_, exchange) -> {
            exchange.connection().slowDown(7, Duration.ofHours(1));
            slow.add(exchange.connection());
            respond(exchange, "late");
        });
        try (RawClient client = new RawClient(server)) {
            client.send(RawClient.GET);
            assertThat(client.read(7)).isEqualTo("HTTP/1.");
            assertThat(client.isSilentFor(A_WHILE)).isTrue();
            slow.take().speedUp();
            assertThat(client.readThrough("late")).startsWith("1 200 OK\r\n");
        }
    }

    @Test
    void stopListening_keepsOpenConnections() throws Exception {
        HttpServer server = servers.start(Servers::echo);
        try (RawClient client = new RawClient(server)) {
            server.stopListening();
            server.stopListening();
            assertThatThrownBy(() -> new RawClient(server)).isInstanceOf(ConnectException.class);
            client.send(RawClient.GET);
            assertThat(client.answer()).isEqualTo("200 OK|/");

            server.listenAgain();
            try (RawClient other = new RawClient(server)) {
                other.send(RawClient.GET);
                assertThat(other.answer()).isEqualTo("200 OK|/");
            }
        }
    }

    @Test
    void secondResponse_isRefused() throws Exception {
        BlockingQueue<ServerExchange> answered = new LinkedBlockingQueue<>();
        HttpServer server = servers.start((_, exchange) -> {
            respond(exchange, "once");
            answered.add(exchange);
        });
        try (RawClient client = new RawClient(server)) {
            client.send(RawClient.GET);
            assertThat(client.answer()).isEqualTo("200 OK|once");
            ServerExchange exchange = answered.take();
            assertThatThrownBy(() -> respond(exchange, "twice")).isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(() -> exchange.stream(ok())).isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void failingHandler_resetsOnlyItsConnection() throws Exception {
        HttpServer server = servers.start((request, exchange) -> {
            if (request.target().equals("/fail")) {
                throw new Deliberate();
            }
            respond(exchange, "fine");
        });
        BlockingQueue<Throwable> reported = new LinkedBlockingQueue<>();
        servers.threads().get(0).setUncaughtExceptionHandler((_, failure) -> reported.add(failure));
        try (RawClient failing = new RawClient(server);
                RawClient other = new RawClient(server)) {
            failing.get("/fail");
            assertThat(failing.rest()).isEqualTo("<reset>");
            other.get("/");
            assertThat(other.answer()).isEqualTo("200 OK|fine");
        }
        assertThat(reported).singleElement().isInstanceOf(Deliberate.class);
    }

    private void seen(Handler handler, String expected) throws Exception {
        try (RawClient client = new RawClient(servers.start(handler))) {
            client.send(RawClient.GET);
            assertThat(client.rest()).isEqualTo(expected);
        }
    }

    private static final class Deliberate extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private static final class OnAccept implements Handler {
        @Override
        public void handle(ServerRequest request, ServerExchange exchange) {}

        @Override
        public void accepted(ServerConnection connection) {
            connection.reset();
        }
    }
}
