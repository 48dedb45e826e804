package dev.pinwheel.etcd.v2.auth;

import static java.util.Objects.requireNonNull;

import java.util.List;

/**
 * A user. etcd never returns passwords.
 *
 * @param name the user's name
 * @param roles the names of the user's roles. {@link UsersApi#list} omits roles that do not exist
 */
public record User(String name, List<String> roles) {

    /** Copies the list. */
    public User {
        requireNonNull(name, "name");
        roles = List.copyOf(roles);
    }
}
