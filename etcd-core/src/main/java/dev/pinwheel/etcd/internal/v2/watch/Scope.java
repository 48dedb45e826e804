package dev.pinwheel.etcd.internal.v2.watch;

import static dev.pinwheel.etcd.internal.v2.nodes.RequestedKey.isBelow;

import dev.pinwheel.etcd.v2.keys.Action;
import dev.pinwheel.etcd.v2.keys.Node;
import java.util.Optional;

/**
 * Decides which changes a watch delivers. Filtering is needed because members also send unrelated changes.
 *
 * @param key the full watched key, as etcd reports it
 * @param isRecursive whether the watch includes the key's descendants
 */
record Scope(String key, boolean isRecursive) {

    /**
     * Returns whether to deliver a change. It must affect the watched key, affect a non-hidden descendant in a
     * recursive watch, or remove an ancestor directory.
     */
    boolean concerns(Action action, Node node, Optional<Node> prevNode) {
        if (node.key().equals(key)) {
            return true;
        }
        if (isBelow(node.key(), key)) {
            return isRecursive && node.key().indexOf("/_", key.equals("/") ? 0 : key.length()) < 0;
        }
        return isDirectoryRemoval(action, prevNode) && isBelow(key, node.key());
    }

    /**
     * Returns whether etcd's history search would match this change. The search is broader than {@link #concerns}: it
     * includes hidden keys, and removed directories whose name is merely a string prefix of the watched key. Any other
     * change is not a valid response to the poll.
     */
    boolean isInHistory(Action action, Node node, Optional<Node> prevNode) {
        return node.key().equals(key)
                || (isRecursive && isBelow(node.key(), key))
                || (isDirectoryRemoval(action, prevNode) && key.startsWith(node.key()));
    }

    /**
     * Returns whether this change modified or removed the watched key, and that key was a file last written before
     * {@code index}. If so, nothing visible happened between {@code index} and this change.
     */
    boolean wasUntouchedSince(long index, Node node, Optional<Node> prevNode) {
        return node.key().equals(key)
                && prevNode.filter(file -> isOlder(file, index)).isPresent();
    }

    /** Whether a node is a file that was last written before {@code index}. */
    static boolean isOlder(Node node, long index) {
        return !node.dir() && node.modifiedIndex() > 0 && node.modifiedIndex() < index;
    }

    static boolean isRemoval(Action action) {
        return action == Action.DELETE || action == Action.EXPIRE || action == Action.COMPARE_AND_DELETE;
    }

    private static boolean isDirectoryRemoval(Action action, Optional<Node> prevNode) {
        return isRemoval(action) && prevNode.map(Node::dir).orElse(false);
    }
}
