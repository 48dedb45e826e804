package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.migrate.internal.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Which keys a migration covers, and their names in v3.
 *
 * @param from the v2 directory, in canonical form
 * @param prefix replaces {@code from} and the slash after it in v3
 * @param hidden the hidden nodes to copy too
 * @param ttlChoice what to do with keys that have a time to live; empty if the user has not chosen
 */
record Scope(String from, String prefix, List<String> hidden, Optional<KeysWithTtl> ttlChoice) {

    Scope {
        if (!prefix.endsWith("/") || overlap(prefix, StateStore.PREFIX)) {
            throw mistake(
                    "prefix must end with a slash and must not overlap " + StateStore.PREFIX + ": \"" + prefix + "\"");
        }
        for (String path : hidden) {
            if (!path.startsWith(below(from)) || !path.startsWith("/_", path.lastIndexOf('/'))) {
                throw mistake("hidden path must be under " + below(from) + " and its last segment must start"
                        + " with an underscore (such as " + below(from) + "_x): \"" + path + "\"");
            }
        }
        hidden = List.copyOf(new TreeSet<>(hidden));
    }

    boolean copiesTtl() {
        return ttlChoice.equals(Optional.of(KeysWithTtl.LEASE));
    }

    /** Returns whether the user has chosen to do without the keys that have a time to live. */
    boolean skipsTtl() {
        return ttlChoice.equals(Optional.of(KeysWithTtl.LEAVE_OUT));
    }

    /** Returns the paths to read and watch. No key is visible from two of them. */
    List<String> roots() {
        return Stream.concat(Stream.of(from), hidden.stream()).toList();
    }

    String v3Key(String path) {
        return prefix + path.substring(below(from).length());
    }

    /** Returns a scope with the keys of both. A scope never shrinks, because that would delete keys from v3. */
    Scope plus(Scope other) {
        return new Scope(
                from,
                prefix,
                Stream.concat(hidden.stream(), other.hidden.stream()).toList(),
                other.copiesTtl() || ttlChoice.isEmpty() ? other.ttlChoice : ttlChoice);
    }

    /** Returns the path in etcd's canonical form, with a leading slash and no repeated or trailing slashes. */
    static String clean(String path) {
        List<String> names =
                Stream.of(path.split("/", -1)).filter(name -> !name.isEmpty()).toList();
        if (path.isBlank() || names.contains(".") || names.contains("..")) {
            throw mistake("path must not be blank or contain . or .. segments: \"" + path
                    + "\". Use a path such as /app, or / for all keys");
        }
        return "/" + String.join("/", names);
    }

    /** Returns the prefix shared by all paths in a directory. */
    static String below(String directory) {
        return directory.equals("/") ? directory : directory + "/";
    }

    /** Returns the directories above a path, without "/". */
    static List<String> parents(String path) {
        List<String> parents = new ArrayList<>();
        for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
            parents.add(path.substring(0, end));
        }
        return parents;
    }

    static boolean overlap(String prefix, String other) {
        return prefix.startsWith(other) || other.startsWith(prefix);
    }

    private static IllegalArgumentException mistake(String message) {
        return new IllegalArgumentException(Text.escaped(message));
    }
}
