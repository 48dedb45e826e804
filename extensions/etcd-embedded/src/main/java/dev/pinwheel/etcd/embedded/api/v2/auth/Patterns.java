package dev.pinwheel.etcd.embedded.api.v2.auth;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The paths that a role can access. A trailing asterisk makes a pattern a prefix match.
 *
 * @param list absent if the client sent no list, which etcd distinguishes from an empty list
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

    /** Returns a copy without the {@code revoked} patterns, ignoring any that are not present. */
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

    // Converts a pattern to one character per byte, so that it can be compared with paths.
    private static String octets(String pattern) {
        return Bytes.utf8(pattern).octets();
    }

    private static boolean coversAllBelow(String pattern, String path) {
        return pattern.endsWith("*") && path.startsWith(pattern.substring(0, pattern.length() - 1));
    }
}
