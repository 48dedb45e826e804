package dev.pinwheel.etcd.transport.okhttp;

import dev.pinwheel.etcd.spi.HttpUris;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import okhttp3.HttpUrl;
import org.jspecify.annotations.Nullable;

/**
 * Converts URIs to {@link HttpUrl}, and rejects any that OkHttp would rewrite (T6.2). Optionally caches the results,
 * because gRPC uses few URIs and conversion would take a tenth of a call's CPU time. Thread-safe.
 */
final class NativeUrls {
    private static final int MAX_CACHED = 1_000;

    private final boolean keepsResults;
    // Keyed by string, because URI.equals() ignores some differences in case.
    private final Map<String, HttpUrl> kept = new ConcurrentHashMap<>();

    NativeUrls(boolean keepsResults) {
        this.keepsResults = keepsResults;
    }

    /**
     * Converts a URI.
     *
     * @throws IllegalArgumentException if OkHttp cannot use the URI, or would rewrite it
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
                            ? "OkHttp does not support IPv6 addresses with a zone ID."
                                    + " Use a hostname or another transport"
                            : "the URI is not a valid URL");
        }
        String path = uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
        String given = withQuery(path, uri.getRawQuery());
        String sent = withQuery(url.encodedPath(), url.encodedQuery());
        if (!sent.equals(given)) {
            throw new IllegalArgumentException("OkHttp would send \"" + sent + "\" instead of \"" + given
                    + "\". Remove any \".\" and \"..\" segments, and percent-encode the characters that differ");
        }
        return url;
    }

    private static String withQuery(String path, @Nullable String query) {
        return query == null ? path : path + "?" + query;
    }
}
