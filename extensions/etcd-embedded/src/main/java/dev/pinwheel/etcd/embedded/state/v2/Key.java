package dev.pinwheel.etcd.embedded.state.v2;

import java.util.ArrayList;
import java.util.List;

/** The absolute path of a node, with one character per byte. */
public record Key(String path) {

    public static final Key ROOT = new Key("/");

    /** Checks that the path is absolute and has no empty segments. */
    public Key {
        if (!path.startsWith("/") || path.contains("//") || (path.endsWith("/") && path.length() > 1)) {
            throw new IllegalArgumentException(
                    "path must be absolute and have no empty segments, like /a/b: \"" + path + "\"");
        }
    }

    public Key child(String name) {
        return new Key(isRoot() ? "/" + name : path + "/" + name);
    }

    boolean isRoot() {
        return path.length() == 1;
    }

    /** Returns the last segment; empty for the root. */
    String name() {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    Key parent() {
        int slash = path.lastIndexOf('/');
        return slash == 0 ? ROOT : new Key(path.substring(0, slash));
    }

    /** Returns whether listings of the parent omit this node. */
    boolean isHidden() {
        return name().startsWith("_");
    }

    boolean isBelow(Key directory) {
        return path.startsWith(directory.isRoot() ? directory.path : directory.path + "/") && !isRoot();
    }

    /** Returns whether this node, or a directory between it and {@code above}, is hidden. */
    boolean isHiddenFrom(Key above) {
        return path.substring(above.isRoot() ? 0 : above.path.length()).contains("/_");
    }

    /** Returns this key's ancestors from the top down, followed by the key itself. Excludes the root. */
    List<Key> pathFromRoot() {
        List<Key> pathFromRoot = new ArrayList<>();
        for (int slash = path.indexOf('/', 1); slash > 0; slash = path.indexOf('/', slash + 1)) {
            pathFromRoot.add(new Key(path.substring(0, slash)));
        }
        if (!isRoot()) {
            pathFromRoot.add(this);
        }
        return pathFromRoot;
    }
}
