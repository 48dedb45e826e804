package dev.pinwheel.etcd.internal.v2.auth;

import dev.pinwheel.etcd.internal.v2.json.Utf8;

/** Checks the names, passwords and patterns that users give. Refuses those that etcd would misunderstand (E6). */
final class AuthArguments {
    /** etcd's hash ignores the bytes after these. */
    private static final int MAX_PASSWORD_BYTES = 72;

    private AuthArguments() {}

    /** The encoded path of a user or role. */
    static String pathOf(String path, String what, String name) {
        String remedy = "; give one without a slash, such as \"" + (what.equals("user") ? "alice" : "reader") + "\"";
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name of the " + what + " is empty" + remedy);
        }
        if (name.contains("/")) {
            throw new IllegalArgumentException("the name of the " + what
                    + " has a slash, by which etcd would split it: \"" + name + "\"" + remedy);
        }
        if (name.equals(".") || name.equals("..")) {
            throw new IllegalArgumentException(
                    "the name of the " + what + " is \"" + name + "\", which etcd takes for a path" + remedy);
        }
        return path + "/" + Utf8.percentEncode("the name of the " + what, name, "");
    }

    /** Refuses a password that is empty or too long for etcd. The message does not show it (E9). */
    static void requirePassword(String password) {
        int length = Utf8.length("password", password);
        if (length == 0) {
            throw new IllegalArgumentException("password is empty; give one, as etcd keeps no user without");
        }
        if (length > MAX_PASSWORD_BYTES) {
            throw new IllegalArgumentException("password has " + length + " bytes in UTF-8, and etcd looks at "
                    + MAX_PASSWORD_BYTES + " only; give a shorter one, as the rest would protect nothing");
        }
    }

    /** Refuses an empty pattern. etcd would crash on the requests of users who have it (seen on 3.4.23). */
    static void requirePattern(String pattern) {
        if (Utf8.length("pattern", pattern) == 0) {
            throw new IllegalArgumentException("a permission's pattern is empty, and etcd would crash on it;"
                    + " give one such as \"/app/*\", or \"*\" for all keys");
        }
    }
}
