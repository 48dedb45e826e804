package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.request.Headers;

/** A response with its complete body. */
record FullResponse(int status, Headers headers, String body) implements Response.Ready {

    static FullResponse empty(int status) {
        return new FullResponse(status, Headers.NONE, "");
    }

    static FullResponse of(int status, String contentType, String body) {
        return new FullResponse(status, Headers.of("Content-Type", contentType), body);
    }

    static FullResponse json(int status, String body) {
        return of(status, "application/json", body);
    }

    static FullResponse text(int status, String body) {
        return of(status, "text/plain; charset=utf-8", body);
    }

    /** Returns an error in plain text. */
    static FullResponse plainError(int status, String message) {
        return text(status, message + "\n").with("X-Content-Type-Options", "nosniff");
    }

    /** Returns a JSON error in the format used by the endpoints other than {@code /v2/keys}. */
    static FullResponse message(int status, String message) {
        JsonWriter body = new JsonWriter().open('{').name("message").text(message);
        return json(status, body.close('}').toString());
    }

    FullResponse withBody(int newStatus, String newBody) {
        return new FullResponse(newStatus, headers, newBody);
    }

    @Override
    public FullResponse with(String name, String value) {
        return new FullResponse(status, headers.with(name, value), body);
    }
}
