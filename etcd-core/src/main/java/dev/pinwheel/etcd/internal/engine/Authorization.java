package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.protocol.CallResult;
import dev.pinwheel.etcd.internal.protocol.InternalFailure;
import dev.pinwheel.etcd.internal.protocol.InvalidResponse;
import dev.pinwheel.etcd.internal.protocol.Login;
import dev.pinwheel.etcd.internal.protocol.Protocol;
import dev.pinwheel.etcd.internal.protocol.RefusedLogin;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.protocol.Response;
import dev.pinwheel.etcd.internal.protocol.UnreadableResponseException;
import dev.pinwheel.etcd.internal.runtime.Futures;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The value of the Authorization header. When a server refuses a token, one login replaces it for all calls (K4).
 * {@link #toString} shows no secret (E9). Thread-safe.
 */
public final class Authorization {

    /** No credentials. */
    static final Authorization NONE = new Authorization("", Optional.empty());

    private final Optional<Login> login;
    private final AtomicReference<@Nullable CompletableFuture<Optional<CallResult>>> running = new AtomicReference<>();
    private volatile String value;

    private Authorization(String value, Optional<Login> login) {
        this.value = value;
        this.login = login;
    }

    static Authorization of(Protocol protocol, Settings settings, List<URI> endpoints) {
        boolean usesTls = settings.tls().isPresent()
                || endpoints.stream().anyMatch(one -> one.getScheme().equalsIgnoreCase("https"));
        return settings.credentials()
                .map(given -> new Authorization(protocol.authorization(given, usesTls), protocol.login(given)))
                .orElse(NONE);
    }

    /** Returns the value of the header; empty if there is none. */
    public String value() {
        return value;
    }

    public boolean isLoggingIn() {
        return running.get() != null;
    }

    /** Whether a login can replace a token that a server has refused. */
    boolean isRenewable() {
        return login.isPresent();
    }

    /**
     * Replaces a refused token, unless that has happened already. The result is the reason if there is no new token.
     */
    CompletableFuture<Optional<CallResult>> renew(String refused, BiConsumer<Request, Consumer<CallResult>> send) {
        if (!value.equals(refused)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CompletableFuture<Optional<CallResult>> mine = new CompletableFuture<>();
        CompletableFuture<Optional<CallResult>> first = running.compareAndExchange(null, mine);
        if (first != null) {
            return first;
        }
        Consumer<Optional<CallResult>> end = failure -> {
            running.compareAndSet(mine, null);
            mine.complete(failure);
        };
        Consumer<Throwable> onInternalError =
                thrown -> end.accept(Optional.of(new InternalFailure(thrown, Outcome.NOT_APPLIED)));
        Consumer<CallResult> ended = result -> Futures.guard(() -> end.accept(loggedIn(result)), onInternalError);
        Futures.guard(() -> send.accept(login.orElseThrow().request(), ended), onInternalError);
        return mine;
    }

    private Optional<CallResult> loggedIn(CallResult result) {
        if (!(result instanceof Response response)) {
            return Optional.of(result);
        }
        Login operation = login.orElseThrow();
        try {
            value = operation.reader().read(operation.request(), response);
            return Optional.empty();
        } catch (UnreadableResponseException unreadable) {
            return Optional.of(InvalidResponse.of(response, unreadable.fault(), unreadable.getCause()));
        } catch (EtcdException refused) {
            return Optional.of(new RefusedLogin(operation, response));
        }
    }

    @Override
    public String toString() {
        return value.isEmpty() ? "none" : "not shown";
    }
}
