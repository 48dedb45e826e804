package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.failover.Targets;
import dev.pinwheel.etcd.internal.protocol.CallResult;
import dev.pinwheel.etcd.internal.protocol.InternalFailure;
import dev.pinwheel.etcd.internal.protocol.InvalidResponse;
import dev.pinwheel.etcd.internal.protocol.Login;
import dev.pinwheel.etcd.internal.protocol.NoCredentials;
import dev.pinwheel.etcd.internal.protocol.Proof;
import dev.pinwheel.etcd.internal.protocol.Protocol;
import dev.pinwheel.etcd.internal.protocol.RefusedLogin;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.protocol.Response;
import dev.pinwheel.etcd.internal.protocol.UnreadableResponseException;
import dev.pinwheel.etcd.internal.runtime.Futures;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The value of the Authorization header. When a server refuses it, one renewal replaces it for all calls: it asks for
 * the current credentials, and logs in if the API has logins (K4). Thread-safe.
 */
public final class Authorization {
    private final Protocol protocol;
    private final Optional<CredentialsSource> source;
    private final Environment environment;
    private final AtomicReference<@Nullable CompletableFuture<Optional<CallResult>>> running = new AtomicReference<>();
    private volatile String value;
    private volatile boolean isPassword;

    // Only the running renewal uses the fields below.
    private final RefusedLogins refusals;
    private boolean isSourceFailing;

    Authorization(Protocol protocol, Settings settings, Environment environment, List<URI> endpoints) {
        boolean usesTls = settings.tls().isPresent()
                || endpoints.stream().anyMatch(one -> one.getScheme().equalsIgnoreCase("https"));
        this.protocol = protocol;
        this.source = settings.credentials();
        this.environment = environment;
        this.refusals = new RefusedLogins(environment);
        this.value = source.isPresent() ? protocol.firstAuthorization(usesTls) : "";
    }

    /** Returns the value of the header; empty if there is none. */
    public String value() {
        return value;
    }

    public boolean isLoggingIn() {
        return running.get() != null;
    }

    /** Whether the header still has this password. Unlike a token, it cannot become valid through a renewal. */
    boolean isSamePassword(String refused) {
        return isPassword && value.equals(refused);
    }

    /**
     * Replaces a refused value, unless that has happened already. The result is the reason if the renewal has failed.
     *
     * @param target where a login begins
     */
    CompletableFuture<Optional<CallResult>> renew(
            String refused, URI target, BiConsumer<Request, Consumer<CallResult>> send) {
        if (!value.equals(refused)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Renewal mine = new Renewal(target, send);
        CompletableFuture<Optional<CallResult>> first = running.compareAndExchange(null, mine.result);
        if (first != null) {
            return first;
        }
        Futures.guard(mine::start, mine::onInternalError);
        return mine.result;
    }

    /** The steps of one renewal, in their order. */
    private final class Renewal {
        private final CompletableFuture<Optional<CallResult>> result = new CompletableFuture<>();
        private final URI target;
        private final BiConsumer<Request, Consumer<CallResult>> send;

        Renewal(URI target, BiConsumer<Request, Consumer<CallResult>> send) {
            this.target = target;
            this.send = send;
        }

        void start() {
            Futures.whenDone(source.orElseThrow().ask(environment.pauses()), this::asked, this::onInternalError);
        }

        private void asked(Credentials credentials, @Nullable Throwable failure) {
            if (failure == null) {
                isSourceFailing = false;
                use(credentials);
            } else if (environment.pauses().isClosed()) {
                end(Optional.empty()); // The next attempt finds the transport closed.
            } else {
                // Watches and waiting locks go on, so that perhaps no caller sees the failure.
                Level level = isSourceFailing ? Level.DEBUG : Level.WARNING;
                isSourceFailing = true;
                System.getLogger("dev.pinwheel.etcd").log(level, "the supplier of credentialsFrom has failed", failure);
                end(Optional.of(new NoCredentials(Targets.endpointOf(target), failure)));
            }
        }

        private void use(Credentials credentials) {
            Proof proof = protocol.proof(credentials);
            if (proof instanceof Proof.Header header) {
                isPassword = true;
                value = header.value();
                end(Optional.empty());
            } else if (proof instanceof Login login) {
                refusals.recent(target, credentials)
                        .ifPresentOrElse(refusal -> end(Optional.of(refusal)), () -> logIn(credentials, login));
            }
        }

        private void logIn(Credentials credentials, Login login) {
            send.accept(
                    login.request(),
                    ended -> Futures.guard(() -> end(loggedIn(credentials, login, ended)), this::onInternalError));
        }

        private Optional<CallResult> loggedIn(Credentials credentials, Login login, CallResult ended) {
            if (!(ended instanceof Response response)) {
                return Optional.of(ended);
            }
            try {
                value = login.reader().read(login.request(), response);
                refusals.clear();
                return Optional.empty();
            } catch (UnreadableResponseException unreadable) {
                return Optional.of(InvalidResponse.of(response, unreadable.fault(), unreadable.getCause()));
            } catch (EtcdException refused) {
                RefusedLogin refusal = new RefusedLogin(login, response);
                refusals.add(target, credentials, refusal);
                return Optional.of(refusal);
            }
        }

        void onInternalError(Throwable thrown) {
            end(Optional.of(new InternalFailure(thrown, Outcome.NOT_APPLIED)));
        }

        private void end(Optional<CallResult> failure) {
            running.compareAndSet(result, null);
            result.complete(failure);
        }
    }
}
