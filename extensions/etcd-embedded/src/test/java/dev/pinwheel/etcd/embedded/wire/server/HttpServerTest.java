package dev.pinwheel.etcd.embedded.wire.server;

import static dev.pinwheel.etcd.embedded.Waits.await;
import static dev.pinwheel.etcd.embedded.wire.server.Servers.bytes;
import static dev.pinwheel.etcd.embedded.wire.server.Servers.ok;
import static dev.pinwheel.etcd.embedded.wire.server.Servers.respond;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.embedded.Waits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the HTTP/1.1 server over real sockets, without injected faults. */
final class HttpServerTest {
    private final Servers servers = new Servers();

    @AfterEach
    void stopAll() {
        servers.close();
    }

    @Test
    void connection_servesSeveralRequests() throws Exception {
        try (RawClient client = new RawClient(servers.start(Servers::echo))) {
            client.get("/a");
            assertThat(client.answer()).isEqualTo("200 OK|/a");
            client.send("PUT /b HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n\r\nxy");
            assertThat(client.answer()).isEqualTo("200 OK|/bxy");
            client.get("/\u00ff%zz");
            assertThat(client.answer()).isEqualTo("200 OK|/\u00ff%zz");
        }
    }

    @Test
    void pipelinedRequests_getLateResponsesInOrder() throws Exception {
        BlockingQueue<ServerExchange> open = new LinkedBlockingQueue<>();
        try (RawClient client = new RawClient(servers.start((_, exchange) -> open.add(exchange)))) {
            client.get("/a");
            client.get("/b");
            respond(taken(open), "first");
            respond(taken(open), "second");

            assertThat(client.answer()).isEqualTo("200 OK|first");
            assertThat(client.answer()).isEqualTo("200 OK|second");
        }
    }

    @Test
    void thousandsOfPipelinedRequests_areAnswered() throws Exception {
        try (RawClient client = new RawClient(servers.start(Servers::echo))) {
            client.send(RawClient.GET.repeat(5_000));

            for (int i = 0; i < 5_000; i++) {
                assertThat(client.answer()).isEqualTo("200 OK|/");
            }
        }
    }

    @Test
    void chunkedBody_isRead() throws Exception {
        try (RawClient client = new RawClient(servers.start(Servers::echo))) {
            client.send("PUT / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n");
            client.send("1\r\nc\r\n0\r\n\r\n");

            assertThat(client.answer()).isEqualTo("200 OK|/abc");
        }
    }

    @Test
    @Tag("slow")
    void largeBody_isReturnedInOneChunk() throws Exception {
        String large = "x".repeat(9_000_000);
        try (RawClient client = new RawClient(servers.start(Servers::echo))) {
            client.send("PUT / HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: 9000000\r\n\r\n" + large);

            assertThat(client.readThrough("\r\n\r\n")).contains("Transfer-Encoding: chunked", "Connection: close");
            assertThat(client.rest().equals("895441\r\n/" + large + "\r\n0\r\n\r\n<end>"))
                    .isTrue();
        }
    }

    @Test
    void stream_sendsHeadAtOnce_andOneChunkPerWrite() throws Exception {
        BlockingQueue<ServerExchange> open = new LinkedBlockingQueue<>();
        try (RawClient client = new RawClient(servers.start((_, exchange) -> open.add(exchange)))) {
            client.get("/");
            ResponseStream stream = taken(open).stream(ok());
            assertThat(client.readThrough("\r\n\r\n")).contains("Transfer-Encoding: chunked");
            stream.write(bytes("one"));
            assertThat(client.readThrough("one\r\n")).isEqualTo("3\r\none\r\n");
            stream.write(bytes(""));
            stream.write(bytes("two"));
            stream.end();
            stream.end();
            assertThat(client.readThrough("0\r\n\r\n")).isEqualTo("3\r\ntwo\r\n0\r\n\r\n");

            client.get("/next");
            respond(taken(open), "next");
            assertThat(client.answer()).isEqualTo("200 OK|next");
            assertThatThrownBy(() -> stream.write(bytes("late"))).isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void expectContinue_gets100() throws Exception {
        try (RawClient client = new RawClient(servers.start(Servers::echo))) {
            client.send("PUT / HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n");
            assertThat(client.readThrough("\r\n\r\n")).isEqualTo("HTTP/1.1 100 Continue\r\n\r\n");
            client.send("x");
            assertThat(client.answer()).isEqualTo("200 OK|/x");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /a b HTTP/1.1\r\nHost: x\r\n\r\n", "nonsense\r\n", "\r\n", "SSH-2.0-x\r\n"})
    void otherProtocol_closesConnectionWithoutResponse(String greeting) throws Exception {
        try (RawClient client = new RawClient(servers.start(Servers::echo))) {
            client.send(greeting);

            assertThat(client.rest()).isEqualTo("<end>");
        }
    }

    @Test
    void http10Request_getsHttp10Response() throws Exception {
        try (RawClient client = new RawClient(servers.start(Servers::echo))) {
            client.send("GET / HTTP/1.0\r\n\r\n");

            assertThat(client.rest()).startsWith("HTTP/1.0 200 OK\r\n").endsWith("<end>");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"G(T / HTTP/1.1\r\nHost: x\r\n\r\n", "GET / HTTP/1.1\r\nbad\r\n\r\nmore"})
    void malformedRequest_getsSameResponseAsInGo(String request) throws Exception {
        try (RawClient client = new RawClient(servers.start(Servers::echo))) {
            client.send(request);

            assertThat(client.rest())
                    .isEqualTo(String.join(
                            "\r\n",
                            "HTTP/1.1 400 Bad Request",
                            "Content-Type: text/plain; charset=utf-8",
                            "Connection: close",
                            "",
                            "400 Bad Request<end>"));
        }
    }

    @Test
    void tooLongFirstLine_resetsConnection_laterLinesDoNot() throws Exception {
        HttpServer server = servers.start(Servers::echo);
        String fits = "/" + "x".repeat(4_094 - "GET / HTTP/1.1".length());
        try (RawClient client = new RawClient(server)) {
            client.get(fits);
            assertThat(client.readThrough(fits)).contains("200 OK");
        }
        try (RawClient client = new RawClient(server)) {
            client.get("/");
            assertThat(client.answer()).isEqualTo("200 OK|/");
            client.get("/" + "x".repeat(100_000));
            assertThat(client.readThrough("\r\n\r\n")).contains("200 OK");
        }
        try (RawClient client = new RawClient(server)) {
            client.get(fits + "x");
            assertThat(client.rest()).isEqualTo("<reset>");
        }
    }

    @Test
    @Tag("real-time") // The server drains the oversized request for only 500 ms before closing.
    void tooLongHead_gets431() throws Exception {
        try (RawClient client = new RawClient(servers.start(Servers::echo))) {
            client.send("GET / HTTP/1.1\r\nX: " + "x".repeat(1_100_000) + "\r\n\r\n");

            assertThat(client.rest()).startsWith("HTTP/1.1 431 ").endsWith("<end>");
        }
    }

    @Test
    void tooLongBody_getsHandlersResponse_andConnectionStaysOpen() throws Exception {
        ServerConfig config = servers.config().withMaxBodyBytes(10);
        try (RawClient client = new RawClient(servers.start(config, Servers::echo))) {
            client.send("PUT / HTTP/1.1\r\nHost: x\r\nContent-Length: 11\r\n\r\n12345678901");
            assertThat(client.answer()).isEqualTo("413 Request Entity Too Large|too large\n");
            client.get("/");
            assertThat(client.answer()).isEqualTo("200 OK|/");
        }
    }

    @Test
    void halfClosedClient_getsResponse() throws Exception {
        BlockingQueue<ServerExchange> open = new LinkedBlockingQueue<>();
        try (RawClient client = new RawClient(servers.start((_, exchange) -> open.add(exchange)))) {
            client.get("/a");
            client.get("/b");
            client.endOutput();
            CountDownLatch gone = new CountDownLatch(1);
            ServerExchange first = taken(open);
            first.onClientGone(gone::countDown);
            assertThat(gone.await(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            respond(first, "a");
            respond(taken(open), "b");

            assertThat(client.answer()).isEqualTo("200 OK|a");
            assertThat(client.answer()).isEqualTo("200 OK|b");
            assertThat(client.rest()).isEqualTo("<end>");
        }
    }

    @Test
    void clientOfStreamCloses_callsOnClientGoneOnce() throws Exception {
        BlockingQueue<String> response = new LinkedBlockingQueue<>();
        BlockingQueue<ServerExchange> open = new LinkedBlockingQueue<>();
        HttpServer server = servers.start((_, exchange) -> {
            exchange.onClientGone(() -> response.add("first"));
            exchange.onClientGone(() -> response.add("second"));
            exchange.stream(ok());
            open.add(exchange);
        });
        try (RawClient client = new RawClient(server)) {
            client.get("/");
            client.readThrough("\r\n\r\n");
        }
        ServerExchange exchange = taken(open);

        assertThat(taken(response)).isEqualTo("first");
        assertThat(taken(response)).isEqualTo("second");
        exchange.onClientGone(() -> response.add("late"));
        assertThat(taken(response)).isEqualTo("late");
        server.stop();
        exchange.onClientGone(() -> response.add("very late"));
        assertThat(taken(response)).isEqualTo("very late");
        assertThat(response).isEmpty();
    }

    @Test
    void clientClosesAfterResponse_doesNotCallOnClientGone() throws Exception {
        BlockingQueue<String> response = new LinkedBlockingQueue<>();
        HttpServer server = servers.start((_, exchange) -> {
            exchange.onClientGone(() -> response.add("gone"));
            respond(exchange, "whole");
        });
        try (RawClient client = new RawClient(server)) {
            client.get("/");
            client.answer();
        }
        server.stop();

        assertThat(response).isEmpty();
    }

    @Test
    void slowReader_pendingWritesAreCountedAndSentLater() throws Exception {
        BlockingQueue<ResponseStream> open = new LinkedBlockingQueue<>();
        HttpServer server = servers.start((_, exchange) -> open.add(exchange.stream(ok())));
        try (RawClient client = new RawClient(server)) {
            client.get("/");
            client.readThrough("\r\n\r\n");
            ResponseStream stream = taken(open);
            String event = "x".repeat(100_000);
            int written = 0;
            while (stream.pendingWrites() < 100) {
                stream.write(bytes(event));
                written++;
            }
            stream.end();

            for (int i = 0; i < written; i++) {
                assertThat(client.read("186a0\r\n".length() + event.length() + 2))
                        .hasSize(100_009);
            }
            assertThat(client.readThrough("0\r\n\r\n")).isEqualTo("0\r\n\r\n");
            await().until(() -> stream.pendingWrites() == 0);
        }
    }

    @Test
    void write_callsWhenTaken_untilClientCloses() throws Exception {
        BlockingQueue<ResponseStream> open = new LinkedBlockingQueue<>();
        BlockingQueue<String> response = new LinkedBlockingQueue<>();
        HttpServer server = servers.start((_, exchange) -> {
            exchange.onClientGone(() -> response.add("gone"));
            open.add(exchange.stream(ok()));
        });
        RawClient client = new RawClient(server);
        client.get("/");
        ResponseStream stream = taken(open);
        stream.write(bytes("a"), () -> response.add("a"));
        assertThat(taken(response)).isEqualTo("a");

        while (stream.pendingWrites() < 10) {
            stream.write(bytes("x".repeat(1_000_000)), () -> {});
        }
        stream.write(bytes("b"), () -> response.add("b"));
        client.close();

        assertThat(taken(response)).isEqualTo("gone");
        server.stop();
        assertThat(response).isEmpty();
    }

    @Test
    void tooSlowReader_isReset() throws Exception {
        BlockingQueue<ResponseStream> open = new LinkedBlockingQueue<>();
        CountDownLatch gone = new CountDownLatch(1);
        ServerConfig config = servers.config().withMaxPendingBytes(1_000_000);
        HttpServer server = servers.start(config, (_, exchange) -> {
            exchange.onClientGone(gone::countDown);
            open.add(exchange.stream(ok()));
        });
        try (RawClient client = new RawClient(server)) {
            client.get("/");
            ResponseStream stream = taken(open);
            byte[] event = new byte[100_000];
            for (int i = 0; i < 300; i++) { // Write 30 MB, far more than the server's limit plus the socket buffers.
                stream.write(event);
            }
            assertThat(gone.await(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(client.rest()).endsWith("<reset>");
        }
    }

    @Test
    void manyStreams_useOneThread() throws Exception {
        List<ResponseStream> open = new ArrayList<>();
        CountDownLatch all = new CountDownLatch(300);
        HttpServer server = servers.start((_, exchange) -> {
            open.add(exchange.stream(ok()));
            all.countDown();
        });
        List<RawClient> clients = new ArrayList<>();
        try {
            for (int i = 0; i < 300; i++) {
                RawClient client = new RawClient(server);
                clients.add(client);
                client.get("/");
            }
            assertThat(all.await(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            open.forEach(stream -> stream.write(bytes("event")));
            for (RawClient client : clients) {
                assertThat(client.readThrough("event")).contains("200 OK");
            }
            assertThat(servers.threads()).hasSize(1);
        } finally {
            for (RawClient client : clients) {
                client.close();
            }
        }
    }

    @Test
    void addressInUse_failsAndReleasesEverything() throws Exception {
        HttpServer server = servers.start(Servers::echo);

        assertThatThrownBy(() -> servers.start(server.address(), servers.config(), Servers::echo))
                .isInstanceOf(IOException.class);
        assertThat(servers.threads()).hasSize(1);
    }

    private static <T> T taken(BlockingQueue<T> queue) throws InterruptedException {
        T value = queue.poll(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(value).as("what was to come").isNotNull();
        return value;
    }
}
