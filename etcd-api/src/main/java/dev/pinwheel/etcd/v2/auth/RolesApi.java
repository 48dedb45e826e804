package dev.pinwheel.etcd.v2.auth;

import dev.pinwheel.etcd.auth.PermissionType;
import java.util.List;

/**
 * Reads and changes roles. The "root" role cannot be changed.
 *
 * <p><b>etcd can lose concurrent changes to the same role</b>, including revocations, even though every call succeeds.
 * Make such changes one at a time, across all clients.
 *
 * <p>Every method can throw an {@link dev.pinwheel.etcd.EtcdException}: an {@link AuthException} if etcd rejects the
 * request, or another subclass if no endpoint can serve the call in time.
 *
 * <p>Methods throw {@link IllegalArgumentException} before sending anything if a name is empty, is "." or "..", or
 * contains a slash. They also reject an empty pattern, because it would make etcd drop every key request from users
 * with that role. Thread-safe.
 */
public interface RolesApi {

    /** Returns all roles, sorted by name. etcd omits those whose names start with an underscore. */
    List<Role> list();

    /**
     * Returns a role.
     *
     * @throws AuthException if the role does not exist ({@link AuthException#isRoleNotFound()})
     */
    Role get(String name);

    /**
     * Adds a role without permissions, and returns it.
     *
     * @throws AuthException if the role already exists ({@link AuthException#isRoleExists()})
     */
    default Role add(String name) {
        return add(name, Permissions.none());
    }

    /**
     * Adds a role, and returns it.
     *
     * @throws AuthException if the role already exists ({@link AuthException#isRoleExists()})
     */
    Role add(String name, Permissions permissions);

    /**
     * Removes a role. etcd does not remove its name from the users that have it.
     *
     * @throws AuthException if the role does not exist ({@link AuthException#isRoleNotFound()})
     */
    void remove(String name);

    /** Grants a permission on one or more patterns. See {@link #grant(String, Permissions)}. */
    default Role grant(String name, PermissionType type, String... patterns) {
        return grant(name, Permissions.of(type, patterns));
    }

    /**
     * Grants permissions and returns the updated role. Either all of the permissions are granted, or none is.
     *
     * @param permissions at least one pattern
     * @throws AuthException if the role does not exist ({@link AuthException#isRoleNotFound()}), or already has one of
     *     the permissions (status 409)
     */
    Role grant(String name, Permissions permissions);

    /** Revokes a permission on one or more patterns. See {@link #revoke(String, Permissions)}. */
    default Role revoke(String name, PermissionType type, String... patterns) {
        return revoke(name, Permissions.of(type, patterns));
    }

    /**
     * Revokes permissions, and returns the updated role. Ignores permissions that the role does not have.
     *
     * @param permissions at least one pattern, each exactly as it was granted
     * @throws AuthException if the role does not exist ({@link AuthException#isRoleNotFound()}), or has none of the
     *     permissions (status 400). In the latter case, the call can also succeed, because etcd sorts the role's
     *     patterns and treats a new order as a change
     */
    Role revoke(String name, Permissions permissions);
}
