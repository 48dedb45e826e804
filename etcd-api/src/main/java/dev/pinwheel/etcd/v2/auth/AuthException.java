package dev.pinwheel.etcd.v2.auth;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.spi.ServerText;
import java.io.Serial;
import java.net.URI;
import java.util.regex.Pattern;

/**
 * Thrown when etcd rejects a call that manages users, roles or authentication. Nothing was changed.
 *
 * <p>If a user lacks the permission for a key, the call fails with a {@link dev.pinwheel.etcd.v2.keys.KeysException}
 * instead, whose code is {@link dev.pinwheel.etcd.v2.keys.ErrorCode#UNAUTHORIZED}.
 */
public final class AuthException extends RefusedException {
    @Serial
    private static final long serialVersionUID = 1L;

    private static final int UNAUTHORIZED = 401;
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;

    // etcd words the same thing in several ways: "does not exist.", "does not exist", "doesn't exist."
    private static final Pattern ROLE_NOT_FOUND = missing("Role");
    private static final Pattern USER_NOT_FOUND = missing("User");
    private static final Pattern ROLE_EXISTS = present("Role");
    private static final Pattern USER_EXISTS = present("User");
    private static final String NO_ROOT = "auth: No root user available";

    private final int status;
    private final String serverMessage;
    private final URI endpoint;

    /**
     * Creates an exception.
     *
     * @param call the method and path of the request
     * @param status the HTTP status; this etcd API has no error codes
     */
    public AuthException(String call, int status, String serverMessage, URI endpoint) {
        super(reasonOf(status, serverMessage), describe(call, status, serverMessage, endpoint));
        this.status = status;
        this.serverMessage = requireNonNull(serverMessage, "serverMessage");
        this.endpoint = requireNonNull(endpoint, "endpoint");
    }

    /** Returns the HTTP status, from 400 to 499. */
    public int status() {
        return status;
    }

    /** Returns etcd's message, such as "auth: Granting duplicate role r1 for user alice". */
    public String serverMessage() {
        return serverMessage;
    }

    /** Returns the endpoint that responded, as it was configured. */
    public URI endpoint() {
        return endpoint;
    }

    /**
     * Returns whether a role does not exist. Reading a user can also fail this way, because etcd allows users to have
     * roles that do not exist.
     */
    public boolean isRoleNotFound() {
        return status == NOT_FOUND && ROLE_NOT_FOUND.matcher(serverMessage).matches();
    }

    /** Returns whether the user does not exist. */
    public boolean isUserNotFound() {
        return status == NOT_FOUND && USER_NOT_FOUND.matcher(serverMessage).matches();
    }

    /** Returns whether the role to add already exists. */
    public boolean isRoleExists() {
        return status == CONFLICT && ROLE_EXISTS.matcher(serverMessage).matches();
    }

    /** Returns whether the user to add already exists. */
    public boolean isUserExists() {
        return status == CONFLICT && USER_EXISTS.matcher(serverMessage).matches();
    }

    /**
     * Returns whether authentication cannot be enabled because there is no "root" user. A member without a quorum
     * returns the same error after a few seconds, because it cannot read the users.
     */
    public boolean isRootUserMissing() {
        return status == CONFLICT && serverMessage.startsWith(NO_ROOT);
    }

    /** Returns whether authentication is already enabled. */
    public boolean isAlreadyEnabled() {
        return status == CONFLICT && serverMessage.equals("auth: already enabled");
    }

    /** Returns whether authentication is already disabled. */
    public boolean isAlreadyDisabled() {
        return status == CONFLICT && serverMessage.equals("auth: already disabled");
    }

    /** Returns whether the credentials are missing or wrong, or belong to a user without the "root" role. */
    public boolean isUnauthorized() {
        return status == UNAUTHORIZED;
    }

    private static Pattern missing(String what) {
        return Pattern.compile("auth: " + what + " .*(does not|doesn't) exist\\.?", Pattern.DOTALL);
    }

    private static Pattern present(String what) {
        return Pattern.compile("auth: " + what + " .* already exists\\.?", Pattern.DOTALL);
    }

    private static Reason reasonOf(int status, String message) {
        if (status == UNAUTHORIZED) {
            return Reason.PERMISSION_DENIED;
        }
        if (status == NOT_FOUND) {
            return Reason.NOT_FOUND;
        }
        boolean exists = ROLE_EXISTS.matcher(message).matches()
                || USER_EXISTS.matcher(message).matches();
        return exists ? Reason.ALREADY_EXISTS : Reason.OTHER;
    }

    private static String describe(String call, int status, String serverMessage, URI endpoint) {
        String remedy = "";
        if (status == UNAUTHORIZED) {
            remedy = ". Use the credentials of a user with the root role";
        } else if (serverMessage.startsWith(NO_ROOT)) {
            remedy = ". If the root user exists, the member has lost quorum, so check its health";
        }
        return call + " was rejected: " + ServerText.printable(serverMessage) + " (status " + status + ", from "
                + endpoint + ")" + remedy;
    }
}
