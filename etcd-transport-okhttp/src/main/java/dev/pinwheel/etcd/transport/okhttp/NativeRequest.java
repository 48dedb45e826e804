package dev.pinwheel.etcd.transport.okhttp;

import dev.pinwheel.etcd.spi.HttpRequest;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import okhttp3.Request;
import okhttp3.RequestBody;
import org.jspecify.annotations.Nullable;

/** Converts requests to OkHttp requests, and rejects any that OkHttp would alter (T6.2, T6.3). */
final class NativeRequest {
    private static final byte[] EMPTY = {};
    private static final Set<String> WITH_BODY = Set.of("POST", "PUT", "PATCH", "PROPPATCH", "QUERY", "REPORT");
    private static final Set<String> COMMON_METHODS =
            Set.of("GET", "PUT", "POST", "DELETE"); // These skip the slow TOKEN regex.
    private static final Pattern TOKEN = Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]+");

    private NativeRequest() {}

    /**
     * Creates the OkHttp request, tagged with {@code progress}.
     *
     * @param writers runs the writes of a streaming body
     * @throws IllegalArgumentException if OkHttp cannot send the request unchanged
     */
    static Request of(HttpRequest wanted, NativeUrls urls, ExchangeProgress progress, Executor writers) {
        if (!COMMON_METHODS.contains(wanted.method())
                && !TOKEN.matcher(wanted.method()).matches()) {
            throw new IllegalArgumentException("method must be an HTTP token such as GET: \"" + wanted.method() + "\"");
        }
        Request.Builder builder = new Request.Builder()
                .url(urls.of(wanted.uri()))
                .headers(headersOf(wanted))
                .tag(ExchangeProgress.class, progress);
        RequestBody body = wanted.hasOpenBody() ? new OpenRequestBody(writers) : bodyOf(wanted);
        return builder.method(wanted.method(), body).build();
    }

    private static okhttp3.Headers headersOf(HttpRequest wanted) {
        okhttp3.Headers.Builder headers = new okhttp3.Headers.Builder();
        wanted.headers().fields().forEach(field -> headers.addUnsafeNonAscii(field.name(), field.value()));
        if (headers.get("Accept-Encoding") == null) {
            headers.add("Accept-Encoding", "identity"); // Otherwise OkHttp asks for gzip, and decodes it (T3.7).
        }
        return headers.build();
    }

    private static @Nullable RequestBody bodyOf(HttpRequest wanted) {
        byte[] body = wanted.body().orElse(WITH_BODY.contains(wanted.method()) ? EMPTY : null);
        return body == null ? null : new WholeRequestBody(body);
    }
}
