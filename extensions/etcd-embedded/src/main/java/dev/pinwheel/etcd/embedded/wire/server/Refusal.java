package dev.pinwheel.etcd.embedded.wire.server;

import java.nio.charset.StandardCharsets;

/** How the server ends a connection after an invalid request. */
sealed interface Refusal {

    /** A 400 response without details, which Go sends for most errors. */
    Refusal BAD_REQUEST = new WithResponse("400 Bad Request", "400 Bad Request");

    /** Closes the connection without a response. */
    record Close() implements Refusal {}

    /** Resets the connection. */
    record Reset() implements Refusal {}

    /** Sends a response with Go's text, then closes the connection. */
    record WithResponse(String status, String body) implements Refusal {

        byte[] message() {
            // Like Go, omits Date and Content-Length.
            String head =
                    "HTTP/1.1 " + status + "\r\nContent-Type: text/plain; charset=utf-8\r\nConnection: close\r\n\r\n";
            return (head + body).getBytes(StandardCharsets.ISO_8859_1);
        }
    }

    static Refusal badRequest(String reason) {
        return response("400 Bad Request: " + reason);
    }

    static Refusal response(String status) {
        return new WithResponse(status, status);
    }
}
