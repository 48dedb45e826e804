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
        return pauses -> CompletableFuture.completedFuture(new Secret.Password(fixed));
    }

    /**
     * Asks for the current credentials, without blocking. The future completes at the latest when the client closes.
     *
     * @param pauses lets the source set a timeout for the credentials, which ends early when the client closes
     */
    CompletableFuture<Secret> ask(Pauses pauses);
}
