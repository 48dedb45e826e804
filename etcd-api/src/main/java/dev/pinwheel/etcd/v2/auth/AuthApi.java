package dev.pinwheel.etcd.v2.auth;

/**
 * Enables and disables authentication, and provides access to users and roles.
 *
 * <pre>{@code
 * etcd.auth().users().add("root", rootPassword);
 * etcd.auth().roles().add("reader", Permissions.of(PermissionType.READ, "/app/*"));
 * etcd.auth().users().add("alice", alicesPassword, "reader");
 * etcd.auth().enable();
 * }</pre>
 *
 * <p>While authentication is enabled, every method except {@link #isEnabled} needs the credentials of a user with the
 * "root" role.
 *
 * <p>Every method can throw an {@link dev.pinwheel.etcd.EtcdException}: an {@link AuthException} if etcd rejects the
 * request, or another subclass if no endpoint can serve the call in time. Thread-safe.
 */
public interface AuthApi {

    /** Returns whether authentication is enabled. Does not require credentials. */
    boolean isEnabled();

    /**
     * Enables authentication. If the "guest" role does not exist, etcd creates it with access to all keys, so requests
     * without credentials can still read and write keys until you restrict that role.
     *
     * @throws AuthException if there is no "root" user ({@link AuthException#isRootUserMissing()}), or authentication
     *     is already enabled ({@link AuthException#isAlreadyEnabled()})
     */
    void enable();

    /**
     * Disables authentication. Users and roles are kept.
     *
     * @throws AuthException if authentication is already disabled ({@link AuthException#isAlreadyDisabled()})
     */
    void disable();

    /** Returns the API for users. */
    UsersApi users();

    /** Returns the API for roles. */
    RolesApi roles();
}
