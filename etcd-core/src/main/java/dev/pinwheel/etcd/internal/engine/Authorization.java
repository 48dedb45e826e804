package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.internal.failover.Rings;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.support.HttpUris;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The value of the Authorization header, and the rule which servers may receive it (F10). When a server refuses a
 * token, one login replaces it for all calls (K4). {@link #toString} shows no secret (E9). Thread-safe.
 */
final class Authorization {
    private static final String HEADER = "Authorization";
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(10);

    /** No credentials. */
    static final Authorization NONE = new Authorization("", Optional.empty());

    private final Optional<ApiCall<String>> login;
    private final AtomicReference<@Nullable CompletableFuture<Optional<CallResult>>> running = new AtomicReference<>();
    private volatile String value;

    private Authorization(String value, Optional<ApiCall<String>> login) {
        this.value = value;
        this.login = login;
    }

    static Authorization of(Protocol protocol, Optional<Credentials> credentials) {
        return credentials
                .map(given -> new Authorization(protocol.authorization(given), protocol.login(given)))
                .orElse(NONE);
    }

    /** Returns the value of the header; empty if there is none. */
    String value() {
        return value;
    }

    /** Whether a login can replace a token that a server has refused. */
    boolean isRenewable() {
        return login.isPresent();
    }

    /**
     * Replaces a refused token, unless that has happened already.
     *
     * @param then gets the reason if there is no new token
     */
    void renew(String refused, AttemptContext context, Rings rings, Consumer<Optional<CallResult>> then) {
        if (!value.equals(refused)) {
            then.accept(Optional.empty());
            return;
        }
        CompletableFuture<Optional<CallResult>> mine = new CompletableFuture<>();
        CompletableFuture<Optional<CallResult>> first = running.compareAndExchange(null, mine);
        if (first != null) {
            var unused = first.thenAccept(then);
            return;
        }
        var unused = mine.thenAccept(then);
        ApiCall<String> operation = login.orElseThrow();
        Call.start(context.forOneEndpoint(), rings, operation.request(), Optional.of(Deadline.in(LOGIN_TIMEOUT)))
                .whenEnded(result -> {
                    Optional<CallResult> failure = loggedIn(operation, result);
                    running.set(null);
                    mine.complete(failure);
                });
    }

    private Optional<CallResult> loggedIn(ApiCall<String> operation, CallResult result) {
        if (!(result instanceof Response response)) {
            return Optional.of(result);
        }
        try {
            value = operation.reader().read(operation.request(), response);
            return Optional.empty();
        } catch (UnreadableResponseException unreadable) {
            return Optional.of(InvalidResponse.of(response, unreadable.fault(), unreadable.getCause()));
        } catch (EtcdException refused) {
            return Optional.of(new RefusedLogin(operation, response));
        }
    }

    /**
     * Removes the Authorization header, unless the target of a redirect has the same origin as one of the endpoints.
     */
    static Headers onlyTo(Collection<URI> endpoints, URI to, Headers headers) {
        if (headers.first(HEADER).isEmpty() || endpoints.stream().anyMatch(endpoint -> isOneOrigin(endpoint, to))) {
            return headers;
        }
        List<Headers.Field> rest = headers.fields().stream()
                .filter(field -> !field.name().equalsIgnoreCase(HEADER))
                .toList();
        return new Headers(rest);
    }

    private static boolean isOneOrigin(URI one, URI other) {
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

    @Override
    public String toString() {
        return value.isEmpty() ? "none" : "not shown";
    }
}
