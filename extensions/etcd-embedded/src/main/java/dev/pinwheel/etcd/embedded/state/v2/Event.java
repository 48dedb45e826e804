package dev.pinwheel.etcd.embedded.state.v2;

import java.util.Optional;

/**
 * The result of an operation. Every event except reads and refreshes is kept in the history.
 *
 * @param previous the node before a change; empty if there was none
 */
public record Event(Action action, Node node, Optional<Node> previous) {

    /** Returns the index at which the change happened. Not meaningful for reads. */
    long index() {
        return node.modifiedIndex();
    }

    boolean removesDirectory() {
        return (action == Action.DELETE || action == Action.EXPIRE) && node.content() instanceof Node.Directory;
    }

    static Event get(Node node) {
        return new Event(Action.GET, node, Optional.empty());
    }

    static Event added(Action action, Node node) {
        return new Event(action, node, Optional.empty());
    }

    static Event changed(Action action, Node node, Node previous) {
        return new Event(action, node, Optional.of(previous));
    }
}
