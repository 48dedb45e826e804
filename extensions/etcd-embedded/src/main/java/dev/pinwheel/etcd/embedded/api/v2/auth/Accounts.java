package dev.pinwheel.etcd.embedded.api.v2.auth;

import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;

/** The users and roles of a cluster, and whether authentication is enabled. Thread-safe. */
public final class Accounts {
    // The number of indexes that etcd consumes before the first account change. It keeps accounts in its store, and
    // first creates three directories and the "enabled" key.
    private static final int INITIAL_CHANGES = 4;

    private final Users users = new Users();
    private final Roles roles = new Roles();
    private boolean enabled;
    private int changes;

    /** A change to the accounts. */
    @FunctionalInterface
    public interface Change<T> {
        T apply(Accounts accounts) throws AuthException;
    }

    /**
     * Applies a change, then passes the number of store indexes that etcd would consume for it to
     * {@code internalChanges}. Even a rejected change can consume indexes.
     */
    public <T> T change(Change<T> change, IntConsumer internalChanges) throws AuthException {
        int count = 0;
        try {
            synchronized (this) {
                int before = changes;
                try {
                    return change.apply(this);
                } finally {
                    count = changes - before;
                }
            }
        } finally {
            internalChanges.accept(count);
        }
    }

    /** Returns whether a client has ever tried to change users or roles. */
    public synchronized boolean hasChanged() {
        return changes > 0;
    }

    public synchronized boolean isEnabled() {
        return enabled;
    }

    /** Enables authentication. If there is no guest role, creates one with full permissions. */
    public synchronized void enable() throws AuthException {
        if (enabled) {
            throw new AuthException(409, "already enabled");
        }
        if (!users.has(User.ROOT_NAME)) {
            throw new AuthException(409, "No root user available, please create one");
        }
        if (roles.find(Role.GUEST_NAME).isEmpty()) {
            createRole(Role.GUEST);
        }
        countChange();
        enabled = true;
    }

    public synchronized void disable() throws AuthException {
        if (!enabled) {
            throw new AuthException(409, "already disabled");
        }
        countChange();
        enabled = false;
    }

    public synchronized List<User> users() {
        return users.listed();
    }

    public synchronized User user(String name) throws AuthException {
        return users.existing(name);
    }

    public synchronized User createUser(UserChange change) throws AuthException {
        if (change.password().isEmpty()) {
            throw new AuthException(400, "Cannot create user " + change.name() + " with an empty password");
        }
        countInitialChanges();
        User user = users.add(change);
        countChange();
        return user;
    }

    public synchronized User updateUser(UserChange change) throws AuthException {
        User user = users.change(change);
        countChange();
        return user;
    }

    public synchronized boolean hasUser(String name) {
        return users.has(name);
    }

    public synchronized void deleteUser(String name) throws AuthException {
        if (enabled && name.equals(User.ROOT_NAME)) {
            throw new AuthException(403, "Cannot delete root user while auth is enabled.");
        }
        countInitialChanges();
        users.remove(name);
        countChange();
    }

    public synchronized List<Role> roles() {
        return roles.listed();
    }

    public synchronized Role role(String name) throws AuthException {
        return roles.existing(name);
    }

    public synchronized Optional<Role> findRole(String name) {
        return roles.find(name);
    }

    public synchronized void createRole(Role role) throws AuthException {
        requireNotRoot(role.name());
        countInitialChanges();
        roles.add(role);
        countChange();
    }

    /** Grants permissions to a role, then revokes others. */
    public synchronized Role updateRole(String name, Optional<Permissions> grant, Optional<Permissions> revoke)
            throws AuthException {
        requireNotRoot(name);
        Role changed = roles.change(name, grant, revoke);
        countChange();
        return changed;
    }

    public synchronized void deleteRole(String name) throws AuthException {
        requireNotRoot(name);
        countInitialChanges();
        roles.remove(name);
        countChange();
    }

    /** Returns whether a caller may change users, roles and members. */
    public synchronized boolean isAdministrator(Caller caller) {
        return !enabled
                || users.authenticated(caller)
                        .filter(user -> user.effectiveRoles().contains(Role.ROOT_NAME))
                        .isPresent();
    }

    /** Returns whether a caller may access a key. The path has one character per byte. */
    public synchronized boolean allows(Caller caller, Access access, Access.Extent extent, String path) {
        if (!enabled) {
            return true;
        }
        // Like etcd, treat the caller as a guest if the certificate's common name is not a known user.
        boolean isGuest = caller instanceof Caller.Guest
                || (caller instanceof Caller.Certified certified && !users.has(certified.commonName()));
        if (isGuest) {
            return findRole(Role.GUEST_NAME)
                    .filter(role -> role.allows(access, Access.Extent.NODE, path))
                    .isPresent();
        }
        return users.authenticated(caller).stream()
                .flatMap(user -> user.effectiveRoles().stream())
                .flatMap(name -> findRole(name).stream())
                .anyMatch(role -> role.allows(access, extent, path));
    }

    private static void requireNotRoot(String role) throws AuthException {
        if (role.equals(Role.ROOT_NAME)) {
            throw new AuthException(403, "Cannot modify role root: is root role.");
        }
    }

    private void countInitialChanges() {
        if (changes == 0) {
            changes = INITIAL_CHANGES;
        }
    }

    private void countChange() {
        countInitialChanges();
        changes++;
    }
}
