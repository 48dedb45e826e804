package dev.pinwheel.etcd.embedded.api.v3.auth;

import java.util.Optional;

/**
 * Who sends a request.
 *
 * @param user the name from the token or the client's certificate, perhaps not that of a user; empty without either
 */
public record Caller(Optional<String> user) {
    /** A client without a token or certificate. */
    public static final Caller NONE = new Caller(Optional.empty());

    /** Returns the identity of a user who has logged in, or whose certificate has this name. */
    public static Caller of(String user) {
        return new Caller(Optional.of(user));
    }
}
