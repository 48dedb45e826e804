package dev.pinwheel.etcd.embedded.wire.server;

import dev.pinwheel.etcd.embedded.request.Headers;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A request that has not been decoded.
 *
 * @param target one character per byte
 * @param body one character per byte, without chunk headers
 * @param bodyError why the rest of a chunked body cannot be read; the connection then ends after the response
 */
public record ServerRequest(
        String method, String target, HttpVersion version, Headers headers, String body, Optional<String> bodyError) {

    /** Creates a request with a valid body. */
    public ServerRequest(String method, String target, HttpVersion version, Headers headers, String body) {
        this(method, target, version, headers, body, Optional.empty());
    }

    /** Returns the bytes of the body. */
    public byte[] bodyBytes() {
        return body.getBytes(StandardCharsets.ISO_8859_1);
    }

    boolean isHead() {
        return method.equals("HEAD");
    }

    /** Returns the method and target. */
    @Override
    public String toString() {
        return method + " " + target;
    }
}
