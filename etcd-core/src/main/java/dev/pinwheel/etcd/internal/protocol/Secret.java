package dev.pinwheel.etcd.internal.protocol;

import dev.pinwheel.etcd.Credentials;

/** A password or token that authenticates the client. Implementations compare by value, and never print the secret. */
public interface Secret {

    /** Returns how this secret becomes the value of the Authorization header. */
    Proof proof(Protocol protocol);

    /** Whether the secret can expire, in which case its supplier may have a fresh one right after a rejection. */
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
