package dev.pinwheel.etcd.embedded.api.v2.auth;

import java.util.List;

/**
 * A request to create or change a user.
 *
 * @param password empty to keep the old one
 */
public record UserChange(String name, String password, List<String> roles, List<String> grant, List<String> revoke) {

    /** Omits the password. */
    @Override
    public String toString() {
        return "UserChange[name=" + name + ", roles=" + roles + ", grant=" + grant + ", revoke=" + revoke + "]";
    }
}
