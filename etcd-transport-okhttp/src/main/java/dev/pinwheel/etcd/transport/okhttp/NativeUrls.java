package dev.pinwheel.etcd.transport.okhttp;

import dev.pinwheel.etcd.spi.support.HttpUris;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import okhttp3.HttpUrl;
import org.jspecify.annotations.Nullable;

/**
 * Converts URIs to OkHttp's, and refuses those that it would change (T6.2). Can keep the results, because gRPC has few
 * URIs, and a conversion would take a tenth of a call's CPU time. Thread-safe.
 */
final class NativeUrls {
    private static final int MAX_CACHED = 1_000;

    private final boolean keepsResults;
    private final Map<String, HttpUrl> kept = new ConcurrentHashMap<>(); // By text: equal URIs can differ in it.

    NativeUrls(boolean keepsResults) {
        this.keepsResults = keepsResults;
    }

    /**
     * Returns OkHttp's form of a URI.
     *
     * @throws IllegalArgumentException if OkHttp cannot use it, or would send another one
     */
    HttpUrl of(URI uri) {
        if (!keepsResults) {
            return convert(uri);
        }
        String text = uri.toString();
        HttpUrl url = kept.get(text);
        if (url == null) {
            url = convert(uri);
            if (kept.size() < MAX_CACHED) {
                kept.put(text, url);
            }
        }
        return url;
    }

    private static HttpUrl convert(URI uri) {
        HttpUris.requireHttp(uri);
        HttpUrl url = HttpUrl.get(uri);
        if (url == null) {
            throw new IllegalArgumentException(
                    HttpUris.host(uri).contains("%")
                            ? "OkHttp cannot use an IPv6 address with a zone; use a host name, or another HTTP stack"
                            : "the URI is not a valid URL");
        }
        String path = uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
        String given = withQuery(path, uri.getRawQuery());
        String sent = withQuery(url.encodedPath(), url.encodedQuery());
        if (!sent.equals(given)) {
            throw new IllegalArgumentException("OkHttp would send \"" + sent + "\" instead of \"" + given
                    + "\"; leave out the segments \".\" and \"..\", and percent-encode what differs");
        }
        return url;
    }

    private static String withQuery(String path, @Nullable String query) {
        return query == null ? path : path + "?" + query;
    }
}
