package dev.pinwheel.etcd.internal.v2;

import dev.pinwheel.etcd.internal.failover.RingHolder;
import dev.pinwheel.etcd.internal.protocol.InvalidResponse;
import dev.pinwheel.etcd.internal.protocol.Response;
import dev.pinwheel.etcd.internal.protocol.Verdict;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.HttpUris;
import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.v2.RedirectPolicy;
import java.net.URI;
import java.util.Locale;

/**
 * Decides whether and where to follow a redirect (F9).
 *
 * @param ringHolder holds the client's endpoints, which are the only servers that may receive the credentials (F10)
 */
public record Redirects(RedirectPolicy policy, RingHolder ringHolder) {

    private static final int MAX_REDIRECTS = 10;

    static boolean isRedirect(int status) {
        return (status >= 301 && status <= 303) || keepsMethod(status);
    }

    private static boolean keepsMethod(int status) {
        return status == 307 || status == 308;
    }

    /** Returns the follow-up request for a redirect, or an {@link InvalidResponse} if it must not be followed. */
    Verdict follow(HttpRequest request, int followed, Response response) {
        String what = "a redirect (" + response.status() + ") ";
        if (!keepsMethod(response.status()) && !request.method().equals("GET")) {
            return InvalidResponse.of(response, what + "that would turn " + request.method() + " into GET", null);
        }
        String location = response.headers().first("Location").orElse("");
        if (location.isBlank()) {
            return InvalidResponse.of(response, what + "without a Location", null);
        }
        URI to;
        try {
            to = request.uri().resolve(location);
        } catch (IllegalArgumentException unparsable) {
            return InvalidResponse.of(response, what + "to an unusable Location: " + withoutQuery(location), null);
        }
        String fault = refusalReason(what + "to " + withoutQuery(to.toString()), request.uri(), to, followed);
        return fault.isEmpty()
                ? new Verdict.FollowUp(request.toBuilder()
                        .uri(to)
                        .headers(headersFor(to, request.headers()))
                        .build())
                : InvalidResponse.of(response, fault, null);
    }

    /** Strips the query, because it may contain a stored value, which must not appear in messages. */
    private static String withoutQuery(String location) {
        return ServerText.printable(location.split("\\?", 2)[0]);
    }

    /** Returns why the redirect must not be followed; empty if it may. */
    private String refusalReason(String what, URI from, URI to, int followed) {
        boolean secure = "https".equalsIgnoreCase(to.getScheme());
        if (HttpUris.host(to).isEmpty() || !(secure || "http".equalsIgnoreCase(to.getScheme()))) {
            return what + ", which is not an http or https URI";
        } else if (!secure && "https".equalsIgnoreCase(from.getScheme())) {
            return what + ", which would downgrade from https to http";
        } else if (to.getRawUserInfo() != null) {
            return "a redirect to a URI with user info";
        } else if (followed >= MAX_REDIRECTS) {
            return what + ", the " + (followed + 1) + "th in a row";
        }
        try {
            return policy.follow(from, to, followed + 1) ? "" : what + ", which the redirect policy rejected";
        } catch (Throwable thrown) {
            return what + ", for which the redirect policy threw " + thrown;
        }
    }

    private Headers headersFor(URI to, Headers headers) {
        if (ringHolder.current().all().stream().anyMatch(endpoint -> isSameOrigin(endpoint, to))) {
            return headers;
        }
        return new Headers(headers.fields().stream()
                .filter(field -> !field.name().equalsIgnoreCase("Authorization"))
                .toList());
    }

    private static boolean isSameOrigin(URI one, URI other) {
        return one.getScheme().equalsIgnoreCase(other.getScheme())
                && HttpUris.host(one).equalsIgnoreCase(HttpUris.host(other))
                && port(one) == port(other);
    }

    private static int port(URI uri) {
        if (HttpUris.port(uri) >= 0) {
            return HttpUris.port(uri);
        }
        return uri.getScheme().toLowerCase(Locale.ROOT).equals("https") ? 443 : 80;
    }
}
