package dev.pinwheel.etcd.v2;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.CheckReturnValue;
import dev.pinwheel.etcd.spi.ServerText;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * A request to a path that {@link EtcdV2Client} has no method for. Immutable.
 *
 * <pre>{@code
 * RawResponse vars = etcd.call(RawRequest.get("/debug/vars"));
 * etcd.call(RawRequest.of("PUT", "/config/local/log").withBody("application/json", "{\"Level\":\"DEBUG\"}"));
 * }</pre>
 *
 * <p>The available paths depend on etcd's version. The second request works on etcd 3.4, but gets a 404 on 3.5.
 */
public final class RawRequest {
    private static final Set<String> METHODS = Set.of("GET", "HEAD", "PUT", "POST", "DELETE", "PATCH", "OPTIONS");

    private final String method;
    private final String target;
    private final Optional<Body> body;

    private RawRequest(String method, String target, Optional<Body> body) {
        this.method = method;
        this.target = target;
        this.body = body;
    }

    /**
     * The body of a request.
     *
     * @param contentType such as "application/json"
     * @param bytes the whole body. It is not copied: do not change it during the call
     */
    @SuppressWarnings("ArrayRecordComponent") // Compared by content, and copying would slow every write.
    public record Body(String contentType, byte[] bytes) {

        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if the content type is blank or has a control character
         */
        public Body {
            requireNonNull(contentType, "contentType");
            requireNonNull(bytes, "bytes");
            if (contentType.isBlank() || contentType.chars().anyMatch(Character::isISOControl)) {
                throw new IllegalArgumentException("contentType must not be blank or contain control characters."
                        + " Use a type such as \"application/json\","
                        + " because etcd ignores a body that has no content type");
            }
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Body body
                    && contentType.equals(body.contentType)
                    && Arrays.equals(bytes, body.bytes);
        }

        @Override
        public int hashCode() {
            return Objects.hash(contentType, Arrays.hashCode(bytes));
        }

        /** Returns the size and the content type, because the bytes may contain secrets. */
        @Override
        public String toString() {
            return bytes.length + " bytes of " + contentType;
        }
    }

    /**
     * Returns a GET request.
     *
     * @param target the path relative to the endpoint, and the query if there is one, both percent-encoded, such as
     *     "/v2/keys/a%20b?quorum=true"
     * @throws IllegalArgumentException if the target is not an encoded absolute path
     */
    public static RawRequest get(String target) {
        return of("GET", target);
    }

    /**
     * Returns a request without a body.
     *
     * @param method GET, HEAD, PUT, POST, DELETE, PATCH or OPTIONS. The client retries GET and HEAD on other endpoints.
     *     It treats all others as writes, and never sends them again if a server may have received them
     * @param target as for {@link #get}
     * @throws IllegalArgumentException if the method is not one of these, or the target is not an encoded absolute path
     */
    public static RawRequest of(String method, String target) {
        requireNonNull(method, "method");
        requireNonNull(target, "target");
        if (!METHODS.contains(method)) {
            throw new IllegalArgumentException("method must be GET, HEAD, PUT, POST, DELETE, PATCH or OPTIONS: \""
                    + ServerText.printable(method) + "\"");
        }
        return new RawRequest(method, checked(target), Optional.empty());
    }

    /**
     * Returns a copy with this body, encoded as UTF-8. By default, a request has no body.
     *
     * @param contentType such as "application/json"
     * @throws IllegalArgumentException if the content type is blank or has a control character
     */
    @CheckReturnValue
    public RawRequest withBody(String contentType, String text) {
        return withBody(contentType, text.getBytes(UTF_8));
    }

    /**
     * Returns a copy with this body. By default, a request has no body.
     *
     * @param bytes not copied: do not change them during the call
     * @throws IllegalArgumentException if the content type is blank or has a control character
     */
    @CheckReturnValue
    public RawRequest withBody(String contentType, byte[] bytes) {
        return new RawRequest(method, target, Optional.of(new Body(contentType, bytes)));
    }

    /** Returns the HTTP method. */
    public String method() {
        return method;
    }

    /** Returns the path and the query, encoded. */
    public String target() {
        return target;
    }

    /** Returns the body, if there is one. */
    public Optional<Body> body() {
        return body;
    }

    private static String checked(String target) {
        try {
            URI uri = new URI(target);
            boolean isPath = target.startsWith("/") && uri.getRawAuthority() == null && uri.getRawFragment() == null;
            if (isPath && target.chars().allMatch(c -> c < 0x80)) {
                return target;
            }
        } catch (URISyntaxException malformed) {
            // Copy the cause, because its message repeats the raw target.
            throw new IllegalArgumentException(
                    remedy(target),
                    new URISyntaxException(ServerText.printable(target), malformed.getReason(), malformed.getIndex()));
        }
        throw new IllegalArgumentException(remedy(target));
    }

    private static String remedy(String target) {
        return "target must be a percent-encoded path that starts with a single slash: \""
                + ServerText.printable(target) + "\". For example, use \"/v2/keys/a%20b?quorum=true\"";
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RawRequest request
                && method.equals(request.method)
                && target.equals(request.target)
                && body.equals(request.body);
    }

    @Override
    public int hashCode() {
        return Objects.hash(method, target, body);
    }

    /** Returns the method and the path. Omits the query and the body, because they may contain secrets. */
    @Override
    public String toString() {
        return method + " " + target.replaceFirst("\\?.*", "");
    }
}
