package dev.pinwheel.etcd.transport.jetty;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.HttpUris;
import java.net.URI;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.Request;
import org.jspecify.annotations.Nullable;

/** Converts requests to Jetty requests, which are sent unchanged (T6.2, T6.3). */
final class NativeRequest {
    private static final byte[] EMPTY = {};
    private static final Set<String> WITH_CONTENT_LENGTH = Set.of("POST", "PUT");

    private NativeRequest() {}

    /** Creates the Jetty request. If the body is streaming, the caller must attach it. */
    static Request of(HttpClient client, HttpRequest wanted, JettyRoute route) {
        Request request = requestTo(client, wanted.uri())
                .tag(route)
                .method(wanted.method())
                .idleTimeout(0, TimeUnit.MILLISECONDS) // A watch may be silent for hours (T6.5).
                .headers(headers ->
                        wanted.headers().fields().forEach(field -> headers.add(field.name(), field.value())));
        if (wanted.hasOpenBody()) {
            return request;
        }
        byte[] body = bodyOf(wanted);
        return body == null ? request : request.body(new KnownBody(body));
    }

    /**
     * Creates a request for the URI. Jetty rejects a URI whose {@link URI#getHost()} is null, for example because the
     * host contains an underscore, so in that case the host is set separately.
     */
    private static Request requestTo(HttpClient client, URI uri) {
        if (uri.getHost() != null) {
            return client.newRequest(uri);
        }
        String host = HttpUris.host(uri);
        URI otherHost = URI.create(uri.toString().replaceFirst(Pattern.quote(host), "host"));
        return client.newRequest(otherHost).host(host);
    }

    private static byte @Nullable [] bodyOf(HttpRequest wanted) {
        return wanted.body().orElse(WITH_CONTENT_LENGTH.contains(wanted.method()) ? EMPTY : null);
    }
}
