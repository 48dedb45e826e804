package dev.pinwheel.etcd.spi;

import static java.util.Objects.requireNonNull;

import java.net.URI;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One HTTP request. Immutable, so that it can be sent again. */
public final class HttpRequest {
    private final String method;
    private final URI uri;
    private final Headers headers;
    private final byte @Nullable [] body;
    private final boolean hasOpenBody;
    private final Route route;

    private HttpRequest(Builder builder) {
        this.method = builder.method;
        this.uri = builder.uri;
        this.headers = builder.headers;
        this.body = builder.body;
        this.hasOpenBody = builder.hasOpenBody;
        this.route = builder.route;
    }

    /**
     * Returns a builder for a request that initially has no headers or body.
     *
     * @param method the HTTP method in upper case
     * @param uri an absolute URI; the transport sends its raw path and query unchanged
     */
    public static Builder builder(String method, URI uri) {
        return new Builder(method, uri);
    }

    /** Returns a builder initialized from this request. */
    public Builder toBuilder() {
        Builder builder = new Builder(method, uri).headers(headers).route(route);
        builder.hasOpenBody = hasOpenBody;
        return body == null ? builder : builder.body(body);
    }

    /** Returns the HTTP method in upper case. */
    public String method() {
        return method;
    }

    /** Returns the URI. The transport sends its raw path and query unchanged. */
    public URI uri() {
        return uri;
    }

    /**
     * Returns the headers, which the transport sends unchanged. It may add only {@code Host}, {@code Connection} and
     * framing headers such as {@code Content-Length}, plus {@code User-Agent} and {@code Accept-Encoding} if they are
     * missing.
     */
    public Headers headers() {
        return headers;
    }

    /** Returns the body. The array is not copied: do not change it. */
    public Optional<byte[]> body() {
        return Optional.ofNullable(body);
    }

    /** Returns whether the body is streamed with {@link Exchange#send}. */
    public boolean hasOpenBody() {
        return hasOpenBody;
    }

    /** Returns which connections the request may use. */
    public Route route() {
        return route;
    }

    /** Returns method, URI, headers without secrets, and the size of the body. */
    @Override
    public String toString() {
        return method + " " + uri + " " + headers + (body == null ? "" : " and " + body.length + " bytes");
    }

    /** Builds a request. Not thread-safe. */
    public static final class Builder {
        private final String method;
        private URI uri;
        private Headers headers = Headers.none();
        private byte @Nullable [] body;
        private boolean hasOpenBody;
        private Route route = Route.DEFAULT;

        private Builder(String method, URI uri) {
            this.method = requireNonNull(method, "method");
            this.uri = requireNonNull(uri, "uri");
        }

        /** Changes the URI, for example to follow a redirect. Clears the route's address if the host changes. */
        public Builder uri(URI uri) {
            if (!HttpUris.host(requireNonNull(uri, "uri")).equalsIgnoreCase(HttpUris.host(this.uri))) {
                route = new Route(Optional.empty(), route.generation(), route.lane());
            }
            this.uri = uri;
            return this;
        }

        /** Sets the headers. */
        public Builder headers(Headers headers) {
            this.headers = requireNonNull(headers, "headers");
            return this;
        }

        /** Sets the body. The array is not copied: do not change it while the exchange runs. */
        public Builder body(byte[] body) {
            this.body = requireNonNull(body, "body");
            return this;
        }

        /**
         * Leaves the body open, so that {@link Exchange#send} can stream it while the response arrives. Only for
         * transports that declare {@link Capability#GRPC}.
         */
        public Builder openBody() {
            this.hasOpenBody = true;
            return this;
        }

        /** Sets which connections the request may use. The default is {@link Route#DEFAULT}. */
        public Builder route(Route route) {
            this.route = requireNonNull(route, "route");
            return this;
        }

        /** Returns the request. */
        public HttpRequest build() {
            return new HttpRequest(this);
        }
    }
}
