package dev.pinwheel.etcd.embedded.api.v2.auth;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Paths to which a role has access. A trailing asterisk stands for all paths that start like this.
 *
 * @param list empty if the client sent none; etcd does not treat that like an empty list
 */
public record Patterns(Optional<List<String>> list) {

    public static final Patterns NOT_GIVEN = new Patterns(Optional.empty());

    static Patterns of(List<String> list) {
        return new Patterns(Optional.of(List.copyOf(list)));
    }

    boolean isEmpty() {
        return all().isEmpty();
    }

    /** Returns the patterns, or an empty list. */
    List<String> all() {
        return list.orElse(List.of());
    }

    Patterns grant(Patterns granted, String kind) throws AuthException {
        TreeSet<String> sum = new TreeSet<>(all());
        for (String pattern : granted.all()) {
            if (!sum.add(pattern)) {
                throw new AuthException(409, "Granting duplicate " + kind + " permission " + pattern);
            }
        }
        return of(List.copyOf(sum));
    }

    /** Ignores revoked patterns that the role does not have. */
    Patterns revoke(Patterns revoked) {
        TreeSet<String> rest = new TreeSet<>(all());
        revoked.all().forEach(rest::remove);
        return of(List.copyOf(rest));
    }

    boolean covers(String path) {
        return all().stream()
                .map(Patterns::octets)
                .anyMatch(pattern -> coversAllBelow(pattern, path) || pattern.equals(path));
    }

    boolean coversAllBelow(String path) {
        return all().stream().map(Patterns::octets).anyMatch(pattern -> coversAllBelow(pattern, path));
    }

    // Paths have one character per byte.
    private static String octets(String pattern) {
        return Bytes.utf8(pattern).octets();
    }

    private static boolean coversAllBelow(String pattern, String path) {
        return pattern.endsWith("*") && path.startsWith(pattern.substring(0, pattern.length() - 1));
    }
}
