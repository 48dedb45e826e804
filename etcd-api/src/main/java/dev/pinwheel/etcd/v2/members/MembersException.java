package dev.pinwheel.etcd.v2.members;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.spi.ServerText;
import java.io.Serial;
import java.net.URI;

/** Thrown when etcd rejects a membership call. Nothing was changed. */
public final class MembersException extends RefusedException {
    @Serial
    private static final long serialVersionUID = 1L;

    private static final int UNAUTHORIZED = 401;
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;
    private static final int GONE = 410;

    private final int status;
    private final String serverMessage;
    private final URI endpoint;

    /**
     * Creates an exception.
     *
     * @param call the method and path of the request
     * @param status the HTTP status; this etcd API has no error codes
     */
    public MembersException(String call, int status, String serverMessage, URI endpoint) {
        super(reasonOf(status), describe(call, status, serverMessage, endpoint));
        this.status = status;
        this.serverMessage = requireNonNull(serverMessage, "serverMessage");
        this.endpoint = requireNonNull(endpoint, "endpoint");
    }

    /** Returns the HTTP status, from 400 to 499. */
    public int status() {
        return status;
    }

    /** Returns etcd's message, such as "membership: peerURL exists". */
    public String serverMessage() {
        return serverMessage;
    }

    /** Returns the endpoint that responded, as it was configured. */
    public URI endpoint() {
        return endpoint;
    }

    /** Returns whether the cluster never had a member with this id. */
    public boolean isMemberNotFound() {
        return status == NOT_FOUND;
    }

    /** Returns whether the member was already removed, for example by a call whose response was lost. */
    public boolean isMemberRemoved() {
        return status == GONE;
    }

    /** Returns whether a member already has one of the peer URLs, for example after a call whose response was lost. */
    public boolean isPeerUrlTaken() {
        return status == CONFLICT;
    }

    /** Returns whether the credentials are missing or wrong, or belong to a user without the "root" role. */
    public boolean isUnauthorized() {
        return status == UNAUTHORIZED;
    }

    private static Reason reasonOf(int status) {
        return switch (status) {
            case UNAUTHORIZED -> Reason.PERMISSION_DENIED;
            case NOT_FOUND, GONE -> Reason.NOT_FOUND;
            case CONFLICT -> Reason.ALREADY_EXISTS;
            default -> Reason.OTHER;
        };
    }

    private static String describe(String call, int status, String serverMessage, URI endpoint) {
        String remedy = status == UNAUTHORIZED ? ". Use the credentials of a user with the root role" : "";
        return call + " was rejected: " + ServerText.printable(serverMessage) + " (status " + status + ", from "
                + endpoint + ")" + remedy;
    }
}
