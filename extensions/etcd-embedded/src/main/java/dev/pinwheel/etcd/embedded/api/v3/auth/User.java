package dev.pinwheel.etcd.embedded.api.v3.auth;

import dev.pinwheel.etcd.embedded.api.Password;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A user.
 *
 * @param password empty if the user can only authenticate with a certificate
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

    /** Returns a copy with the new password. A user that was created without a password stays passwordless. */
    User with(Password newPassword) {
        return new User(name, password.map(_ -> newPassword), roles);
    }

    boolean isRoot() {
        return roles.contains(Role.ROOT);
    }
}
