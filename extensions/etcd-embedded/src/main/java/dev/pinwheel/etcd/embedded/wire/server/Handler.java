package dev.pinwheel.etcd.embedded.wire.server;

import dev.pinwheel.etcd.embedded.request.Headers;
import java.nio.charset.StandardCharsets;

/**
 * Handles the requests of a server.
 *
 * <p>The server calls all methods on its only thread, so they must not block. They can respond later, from any thread.
 * An exception resets the connection and goes to the thread's uncaught exception handler.
 */
@FunctionalInterface
public interface Handler {

    /** Responds to a request, now or later. The next request of the connection waits until then. */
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
