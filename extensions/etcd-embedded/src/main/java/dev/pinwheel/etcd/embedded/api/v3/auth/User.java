package dev.pinwheel.etcd.embedded.api.v3.auth;

import dev.pinwheel.etcd.embedded.api.Password;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A user.
 *
 * @param password empty for users that only certificates identify
 */
record User(String name, Optional<Password> password, SortedSet<String> roles) {
    static final String ROOT = "root";

    User {
        roles = Collections.unmodifiableSortedSet(new TreeSet<>(roles));
    }

    User with(String role) {
        SortedSet<String> more = new TreeSet<>(roles);
        more.add(role);
        return new User(name, password, more);
    }

    User without(String role) {
        SortedSet<String> fewer = new TreeSet<>(roles);
        fewer.remove(role);
        return new User(name, password, fewer);
    }

    /** Returns the user with a new password, unless the user has none. */
    User with(Password newPassword) {
        return new User(name, password.map(old -> newPassword), roles);
    }

    boolean isRoot() {
        return roles.contains(Role.ROOT);
    }
}
