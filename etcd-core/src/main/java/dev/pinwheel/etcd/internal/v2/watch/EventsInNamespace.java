package dev.pinwheel.etcd.internal.v2.watch;

import dev.pinwheel.etcd.internal.v2.nodes.KeySpace;
import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes the keys in watch events relative to a namespace. Removing an ancestor of the namespace is reported as removing
 * the namespace's root, because all its keys are gone.
 */
record EventsInNamespace(KeySpace space) {

    WatchEvent show(WatchEvent event) {
        return switch (event) {
            case WatchEvent.Change change ->
                new WatchEvent.Change(
                        change.action(),
                        show(change.node()),
                        change.prevNode().map(this::show),
                        change.position(),
                        change.endpoint());
            case WatchEvent.Gap gap ->
                new WatchEvent.Gap(
                        gap.from(),
                        gap.reason(),
                        gap.snapshot().map(this::show),
                        gap.differences()
                                .map(all -> all.stream().map(this::show).toList()),
                        gap.position(),
                        gap.endpoint());
        };
    }

    private WatchEvent.Difference show(WatchEvent.Difference difference) {
        return new WatchEvent.Difference(
                show(difference.key()),
                difference.before().map(this::show),
                difference.after().map(this::show));
    }

    /** Converts a tree iteratively, because a deep one could overflow the stack. */
    private Node show(Node root) {
        List<Node> all = new ArrayList<>(List.of(root));
        for (int i = 0; i < all.size(); i++) {
            all.addAll(all.get(i).nodes());
        }
        // Walk the breadth-first list backwards, so that children are converted before their parent. Each node's
        // children directly precede the next node's children in the list.
        int end = all.size();
        for (int i = all.size() - 1; i >= 0; i--) {
            Node node = all.get(i);
            int start = end - node.nodes().size();
            all.set(i, show(node, all.subList(start, end)));
            end = start;
        }
        return all.get(0);
    }

    private Node show(Node node, List<Node> children) {
        return new Node(
                show(node.key()),
                node.value(),
                node.dir(),
                children,
                node.createdIndex(),
                node.modifiedIndex(),
                node.expiration(),
                node.ttl());
    }

    private String show(String key) {
        boolean isAbove = key.equals("/") || space.namespace().startsWith(key + "/");
        return isAbove ? "/" : space.shown(key);
    }
}
