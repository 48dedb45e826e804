package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.failover.Rings;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Futures;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The value of the Authorization header. When a server refuses a token, one login replaces it for all calls (K4).
 * {@link #toString} shows no secret (E9). Thread-safe.
 */
public final class Authorization {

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
    CompletableFuture<Optional<CallResult>> renew(String refused, CallOptions options) {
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
        Consumer<Throwable> broken = thrown -> end.accept(Optional.of(new BrokenStep(thrown, Outcome.NOT_APPLIED)));
        Futures.guard(() -> logIn(options, end, broken), broken);
        return mine;
    }

    /**
     * Asks the client's endpoints, also for a call to one member: a learner has the tokens, but makes none. That member
     * is first if it is one of them, because another may belong to another cluster.
     */
    private void logIn(CallOptions options, Consumer<Optional<CallResult>> end, Consumer<Throwable> broken) {
        ApiCall<String> operation = login.orElseThrow();
        Rings all = options.engine().rings();
        Rings endpoints = options.purpose() == CallOptions.Purpose.CLUSTER
                ? all
                : new Rings(all.current().pinnedTo(options.rings().current().first()));
        CallOptions forAll = options.to(CallOptions.Purpose.LOGIN, endpoints)
                .until(Optional.of(Deadline.in(options.engine().runtime(), LOGIN_TIMEOUT)))
                .withUsualResponseTimeout()
                .on(Runnable::run, Optional.empty()); // Other callers wait for it, too.
        new Call(forAll, operation.request())
                .start(result -> Futures.guard(() -> end.accept(loggedIn(operation, result)), broken));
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

    @Override
    public String toString() {
        return value.isEmpty() ? "none" : "not shown";
    }
}
