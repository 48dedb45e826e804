package dev.pinwheel.etcd.internal.protocol;

import dev.pinwheel.etcd.Credentials;

/** What a client shows to prove who it is. Implementations are values, and do not print the secret. */
public interface Secret {

    /** Returns how this secret becomes the value of the Authorization header. */
    Proof proof(Protocol protocol);

    /** Whether the secret ends by itself, so that its supplier may have a valid one just after a refusal. */
    boolean canExpire();

    /** A user and a password. */
    record Password(Credentials credentials) implements Secret {
        @Override
        public Proof proof(Protocol protocol) {
            return protocol.proof(credentials);
        }

        @Override
        public boolean canExpire() {
            return false;
        }
    }
}
