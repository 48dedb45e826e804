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
     * Asks for the current credentials, without blocking.
     *
     * @param pauses the client's timed waits, with which the source limits the wait for the credentials. The future
     *     completes at the latest when the client closes them
     */
    CompletableFuture<Secret> ask(Pauses pauses);
}
