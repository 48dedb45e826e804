package dev.pinwheel.etcd.v2.auth;

import java.util.List;

/**
 * Reads and changes users.
 *
 * <p><b>etcd can lose concurrent changes to the same user</b>, including revocations, even though every call succeeds.
 * Make such changes one at a time, across all clients.
 *
 * <p>Every method can throw an {@link dev.pinwheel.etcd.EtcdException}: an {@link AuthException} if etcd refuses, and
 * others if no endpoint can serve the call in time.
 *
 * <p>A name that is empty, "." or "..", or contains a slash, is an {@link IllegalArgumentException}, thrown before
 * anything is sent. So is a password that is empty or longer than 72 bytes in UTF-8, because etcd ignores the rest.
 * etcd accepts a name with a colon, but such a user can never log in. Thread-safe.
 */
public interface UsersApi {

    /** Returns all users, sorted by name. etcd leaves out those whose names begin with an underscore. */
    List<User> list();

    /**
     * Returns a user.
     *
     * @throws AuthException if the user does not exist ({@link AuthException#isUserNotFound()}), or has a role that
     *     does not exist ({@link AuthException#isRoleNotFound()})
     */
    User get(String name);

    /**
     * Adds a user, and returns it. The user "root" always gets the role "root".
     *
     * <p>Without roles, etcd's request would change the password of an existing user. The client therefore reads the
     * user first. If two clients add the same user at the same time, both may succeed.
     *
     * @param roles the names of the user's roles, or none. etcd does not check that they exist
     * @throws AuthException if the user exists already ({@link AuthException#isUserExists()})
     */
    User add(String name, String password, String... roles);

    /**
     * Removes a user. The user "root" cannot be removed while authentication is on.
     *
     * @throws AuthException if the user does not exist ({@link AuthException#isUserNotFound()})
     */
    void remove(String name);

    /**
     * Grants all of the roles or none, and returns the changed user.
     *
     * @param roles the names of one or more roles. etcd does not check that they exist
     * @throws AuthException if the user does not exist ({@link AuthException#isUserNotFound()}), or has one of the
     *     roles already (status 409)
     */
    User grant(String name, String... roles);

    /**
     * Revokes all of the roles or none, and returns the changed user. Do not revoke the role "root" from the user
     * "root": etcd does not reject that request.
     *
     * @param roles the names of one or more roles
     * @throws AuthException if the user does not exist ({@link AuthException#isUserNotFound()}), or does not have one
     *     of the roles (status 409)
     */
    User revoke(String name, String... roles);

    /**
     * Changes the password of a user, and returns the user.
     *
     * <p>etcd's request would add a user that does not exist. The client therefore reads the user first.
     *
     * @throws AuthException if the user does not exist ({@link AuthException#isUserNotFound()})
     */
    User changePassword(String name, String password);
}
