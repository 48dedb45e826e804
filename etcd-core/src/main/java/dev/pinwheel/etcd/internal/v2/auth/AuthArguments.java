package dev.pinwheel.etcd.internal.v2.auth;

import dev.pinwheel.etcd.internal.v2.json.Utf8;
import dev.pinwheel.etcd.spi.ServerText;
import java.util.List;

/** Checks the names, passwords and patterns that users give. Refuses those that etcd would misunderstand (E6). */
final class AuthArguments {
    /** etcd's password hash, bcrypt, ignores everything beyond this length. */
    private static final int MAX_PASSWORD_BYTES = 72;

    private AuthArguments() {}

    /** The encoded path of a user or role. */
    static String pathOf(String path, String what, String name) {
        String remedy = ". Use a name such as \"" + (what.equals("user") ? "alice" : "reader") + "\"";
        if (name.isEmpty()) {
            throw new IllegalArgumentException(what + " name must not be empty" + remedy);
        }
        if (name.contains("/")) {
            throw new IllegalArgumentException(
                    what + " name must not contain a slash, which etcd treats as a path separator: \""
                            + ServerText.printable(name) + "\"" + remedy);
        }
        if (name.equals(".") || name.equals("..")) {
            throw new IllegalArgumentException(
                    what + " name must not be \"" + name + "\", which etcd treats as a relative path" + remedy);
        }
        return path + "/" + Utf8.percentEncode(what + " name", name, "");
    }

    /**
     * Rejects a role that etcd, which resolves the name as a path, would take for another role or for a directory. Such
     * a role can still be revoked, to repair a user who has it.
     */
    static void requireGrantable(String role) {
        List<String> segments = List.of(role.split("/", -1));
        if (segments.contains("..") || List.of("", ".").containsAll(segments)) {
            throw new IllegalArgumentException("role name must not be \"" + ServerText.printable(role)
                    + "\", which etcd treats as a path. Use a name such as \"reader\"");
        }
    }

    /** Refuses a password that is empty or too long for etcd. The message does not show it (E9). */
    static void requirePassword(String password) {
        int length = Utf8.length("password", password);
        if (length == 0) {
            throw new IllegalArgumentException("password must not be empty");
        }
        if (length > MAX_PASSWORD_BYTES) {
            throw new IllegalArgumentException(
                    "password is too long: " + length + " bytes in UTF-8, but etcd only checks the first "
                            + MAX_PASSWORD_BYTES + ". Use a shorter password");
        }
    }

    /** Refuses an empty pattern. etcd would crash on the requests of users who have it (seen on 3.4.23). */
    static void requirePattern(String pattern) {
        if (Utf8.length("pattern", pattern) == 0) {
            throw new IllegalArgumentException("permission pattern must not be empty, because that would crash etcd."
                    + " Use a pattern such as \"/app/*\", or \"*\" for all keys");
        }
    }
}
