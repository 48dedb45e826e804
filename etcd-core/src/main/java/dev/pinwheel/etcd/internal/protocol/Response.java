package dev.pinwheel.etcd.internal.protocol;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.ServerText;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/**
 * A complete response.
 *
 * @param endpoint the configured endpoint that the request was sent to
 * @param body the whole body, which can be empty; must not be changed
 * @param trailers the headers that came after the body
 * @param isRepeated whether an earlier attempt of the call may have been applied
 * @param sentAt when the attempt started, by the runtime's clock
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared, and copying the body would slow down every read.
public record Response(
        URI endpoint, int status, Headers headers, byte[] body, Headers trailers, boolean isRepeated, long sentAt)
        implements AttemptResult, CallResult {
    /** Enough for 200 characters, at up to 4 bytes each in UTF-8. */
    private static final int SHOWN_BYTES = 800;

    /** Creates a response to a first attempt, for callers that do not need {@code sentAt}. */
    public Response(URI endpoint, int status, Headers headers, byte[] body, Headers trailers) {
        this(endpoint, status, headers, body, trailers, false, 0);
    }

    public Response repeated() {
        return new Response(endpoint, status, headers, body, trailers, true, sentAt);
    }

    /** The content type, or an empty string. */
    public String contentType() {
        return headers.first("Content-Type").orElse("");
    }

    /** Returns the first 200 characters of the body, made printable. */
    public String bodyStart() {
        return ServerText.printable(new String(body, 0, Math.min(body.length, SHOWN_BYTES), StandardCharsets.UTF_8));
    }

    @Override
    public String toString() {
        return status + " from " + endpoint + " with " + body.length + " bytes";
    }
}
