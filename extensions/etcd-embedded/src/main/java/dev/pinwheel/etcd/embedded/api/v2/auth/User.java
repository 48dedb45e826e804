package dev.pinwheel.etcd.embedded.api.v2.auth;

import dev.pinwheel.etcd.embedded.api.Password;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * A user.
 *
 * @param roles the names of the user's roles, which do not have to exist. Absent if the client sent no list, which etcd
 *     distinguishes from an empty list
 */
public record User(String name, Password password, Optional<List<String>> roles) {
    static final String ROOT_NAME = "root";

    /** Returns this user's roles. The root user always has the root role. */
    public List<String> effectiveRoles() {
        return withRootRole().roles().orElse(List.of());
    }

    User withRootRole() {
        List<String> names = roles.orElse(List.of());
        if (!name.equals(ROOT_NAME) || names.contains(Role.ROOT_NAME)) {
            return this;
        }
        List<String> more = new ArrayList<>(names);
        more.add(Role.ROOT_NAME);
        return new User(name, password, Optional.of(List.copyOf(more)));
    }

    User changedBy(UserChange change) throws AuthException {
        TreeSet<String> names = new TreeSet<>(effectiveRoles());
        for (String role : change.grant()) {
            if (!names.add(role)) {
                throw new AuthException(409, "Granting duplicate role " + role + " for user " + name);
            }
        }
        for (String role : change.revoke()) {
            if (!names.remove(role)) {
                throw new AuthException(409, "Revoking ungranted role " + role + " for user " + name);
            }
        }
        Password newPassword = change.password().isEmpty() ? password : Password.of(change.password());
        return new User(name, newPassword, Optional.of(List.copyOf(names)));
    }
}
