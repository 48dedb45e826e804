package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.internal.protocol.Secret;
import dev.pinwheel.etcd.internal.runtime.Pauses;
import java.util.concurrent.CompletableFuture;

/** Where a client gets its user and password, or its token. */
@FunctionalInterface
public interface CredentialsSource {

    /** Returns a source whose credentials never change. */
    static CredentialsSource of(Credentials fixed) {
        return _ -> CompletableFuture.completedFuture(new Secret.Password(fixed));
    }

    /**
     * Fetches the current credentials without blocking. If the client closes first, the future completes then.
     *
     * @param pauses lets the source schedule a timeout that also fires when the client closes
     */
    CompletableFuture<Secret> ask(Pauses pauses);
}
