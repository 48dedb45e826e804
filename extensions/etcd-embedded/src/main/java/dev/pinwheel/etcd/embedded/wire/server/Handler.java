package dev.pinwheel.etcd.embedded.wire.server;

import dev.pinwheel.etcd.embedded.request.Headers;
import java.nio.charset.StandardCharsets;

/**
 * Handles a server's requests.
 *
 * <p>All methods are called on the server's only thread, so they must not block. They can respond later, from any
 * thread. An exception resets the connection (in HTTP/2, only the request's stream) and goes to the thread's uncaught
 * exception handler.
 */
@FunctionalInterface
public interface Handler {

    /** Responds to a request, now or later. In HTTP/1, the connection's next request waits until then. */
    void handle(ServerRequest request, ServerExchange exchange);

    /**
     * Responds to a request whose body is too long. The server has read and dropped the body, so the connection can
     * stay open.
     */
    default void bodyTooLarge(ServerRequest request, ServerExchange exchange) {
        Headers text = Headers.of("Content-Type", "text/plain; charset=utf-8");
        exchange.respond(ResponseHead.of(413, text), "too large\n".getBytes(StandardCharsets.US_ASCII));
    }

    /** Called for each new connection, before the server reads from it. */
    default void accepted(ServerConnection connection) {}
}
