package dev.pinwheel.etcd.tests.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.Function;

/** A stub HTTP server that stands in for a proxy, or for an etcd version that is not installed. */
public record Responder(HttpServer server) implements AutoCloseable {

    /** A response, without a Server header if {@code server} is empty. */
    public record Response(int status, String contentType, String server, String body) {}

    public static Responder start(Function<String, Response> responses) throws IOException {
        return start(InetAddress.getLoopbackAddress(), responses);
    }

    public static Responder start(InetAddress address, Function<String, Response> responses) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(address, 0), 0);
        server.createContext(
                "/",
                exchange ->
                        send(exchange, responses.apply(exchange.getRequestURI().getPath())));
        server.start();
        return new Responder(server);
    }

    public String endpoint() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private static void send(HttpExchange exchange, Response response) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", response.contentType());
        if (!response.server().isEmpty()) {
            exchange.getResponseHeaders().set("Server", response.server());
        }
        byte[] body = response.body().getBytes(UTF_8);
        exchange.sendResponseHeaders(response.status(), body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }
}
