package dev.pinwheel.etcd.v2;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.Headers;
import java.net.URI;
import java.util.Arrays;
import java.util.Objects;

/**
 * The response to a {@link RawRequest}, as the server sent it.
 *
 * @param endpoint the endpoint that responded, as it was configured
 * @param status the HTTP status, below 500; a higher status is treated as an endpoint failure
 * @param body the whole body, or an empty array. It is not copied
 */
@SuppressWarnings("ArrayRecordComponent") // Compared by content, and copying would slow every read.
public record RawResponse(URI endpoint, int status, Headers headers, byte[] body) {

    public RawResponse {
        requireNonNull(endpoint, "endpoint");
        requireNonNull(headers, "headers");
        requireNonNull(body, "body");
    }

    /** Returns the body, decoded as UTF-8. */
    public String text() {
        return new String(body, UTF_8);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RawResponse response
                && endpoint.equals(response.endpoint)
                && status == response.status
                && headers.equals(response.headers)
                && Arrays.equals(body, response.body);
    }

    @Override
    public int hashCode() {
        return Objects.hash(endpoint, status, headers, Arrays.hashCode(body));
    }

    /** Returns the status and the size, without headers and body. */
    @Override
    public String toString() {
        return status + " from " + endpoint + " with " + body.length + " bytes";
    }
}
