package dev.pinwheel.etcd.v2.auth;

import java.util.List;

/**
 * Reads and changes users.
 *
 * <p><b>etcd can lose concurrent changes to the same user</b>, including revocations, even though every call succeeds.
 * Make such changes one at a time, across all clients.
 *
 * <p>Every method can throw an {@link dev.pinwheel.etcd.EtcdException}: an {@link AuthException} if etcd rejects the
 * request, or another subclass if no endpoint can serve the call in time.
 *
 * <p>Methods throw {@link IllegalArgumentException} before sending anything if a user name is empty, is "." or "..", or
 * contains a slash. They also reject an empty password, and one longer than 72 bytes in UTF-8, because etcd would
 * ignore the extra bytes. etcd accepts a name with a colon, but that user can never log in.
 *
 * <p>etcd resolves a granted role's name as a path, so {@link #add} and {@link #grant} also reject a role that has a
 * ".." segment, or only slashes and "." segments. {@link #revoke} accepts such a role. Thread-safe.
 */
public interface UsersApi {

    /** Returns all users, sorted by name. etcd omits those whose names start with an underscore. */
    List<User> list();

    /**
     * Returns a user.
     *
     * @throws AuthException if the user does not exist ({@link AuthException#isUserNotFound()}), or has a role that
     *     does not exist ({@link AuthException#isRoleNotFound()})
     */
    User get(String name);

    /**
     * Adds a user, and returns it. The "root" user always gets the "root" role.
     *
     * <p>If no roles are given, the client first checks that the user does not exist, because etcd would treat the
     * request as a password change. If two clients add the same user concurrently, both may succeed.
     *
     * @param roles the names of the user's roles, or none. etcd does not check that they exist
     * @throws AuthException if the user already exists ({@link AuthException#isUserExists()})
     */
    User add(String name, String password, String... roles);

    /**
     * Removes a user. The "root" user cannot be removed while authentication is enabled.
     *
     * @throws AuthException if the user does not exist ({@link AuthException#isUserNotFound()})
     */
    void remove(String name);

    /**
     * Grants roles and returns the updated user. Either all of the roles are granted, or none is.
     *
     * @param roles the names of one or more roles. etcd does not check that they exist
     * @throws AuthException if the user does not exist ({@link AuthException#isUserNotFound()}), or already has one of
     *     the roles (status 409)
     */
    User grant(String name, String... roles);

    /**
     * Revokes roles and returns the updated user. Either all of the roles are revoked, or none is.
     *
     * @param roles the names of one or more roles
     * @throws IllegalArgumentException for the "root" role of the "root" user, which etcd would silently keep
     * @throws AuthException if the user does not exist ({@link AuthException#isUserNotFound()}), or does not have one
     *     of the roles (status 409)
     */
    User revoke(String name, String... roles);

    /**
     * Changes a user's password and returns the user.
     *
     * <p>The client first checks that the user exists, because etcd would otherwise create the user.
     *
     * @throws AuthException if the user does not exist ({@link AuthException#isUserNotFound()})
     */
    User changePassword(String name, String password);
}
