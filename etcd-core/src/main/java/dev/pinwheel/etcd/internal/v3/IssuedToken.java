package dev.pinwheel.etcd.internal.v3;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.failover.Probe;
import dev.pinwheel.etcd.internal.protocol.Login;
import dev.pinwheel.etcd.internal.protocol.Protocol;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.protocol.Response;
import dev.pinwheel.etcd.internal.protocol.Secret;

/**
 * An auth token from the application's {@code tokenFrom} supplier (K4.8).
 *
 * <p>The client "logs in" by sending a read with the token, so a rejected token affects calls, watches and leases in
 * the same way as a wrong password.
 */
public record IssuedToken(String value) implements Secret {

    /** Checks that the token is a valid header value. */
    public IssuedToken {
        if (value.isEmpty() || value.chars().anyMatch(one -> one < ' ' || one > '~')) {
            throw new IllegalArgumentException(
                    "token must be non-empty printable ASCII. Return only the token itself from the supplier");
        }
    }

    @Override
    public Login proof(Protocol protocol) {
        Request read = protocol.probe(Probe.QUORUM);
        Request check = new Request(read.method(), read.path(), read.query(), read.body(), read.kind(), this, 0);
        return new Login(check, (_, response) -> accepted(response));
    }

    /** Returns the token unless etcd rejected it. "Permission denied" still means that the token is valid. */
    private String accepted(Response response) {
        GrpcStatus status = GrpcStatus.of(response).orElseThrow();
        ErrorMeaning meaning = ErrorMeaning.of(status);
        if (meaning == ErrorMeaning.TOKEN_REFUSED || meaning == ErrorMeaning.RIGHTS_CHANGED) {
            throw new RefusedException(
                    RefusedException.Reason.WRONG_PASSWORD,
                    response.endpoint() + " rejected " + this + ": " + status.describe()
                            + ". The supplier must return an unexpired token that etcd can verify and that"
                            + " was issued after the last change to users or roles");
        }
        return value;
    }

    @Override
    public boolean canExpire() {
        return true;
    }

    /** Describes the token and its login in messages, without revealing the token. */
    @Override
    public String toString() {
        return "the token supplied by tokenFrom";
    }
}
