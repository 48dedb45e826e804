package dev.pinwheel.etcd.embedded.api.v2.auth;

import java.io.Serial;

/** Thrown to reject a user or role request, with etcd's HTTP status and message. */
public final class AuthException extends Exception {
    @Serial
    private static final long serialVersionUID = 1;

    private final int status;

    AuthException(int status, String message) {
        super("auth: " + message, null, false, false);
        this.status = status;
    }

    public int status() {
        return status;
    }

    public String message() {
        return String.valueOf(getMessage());
    }
}
