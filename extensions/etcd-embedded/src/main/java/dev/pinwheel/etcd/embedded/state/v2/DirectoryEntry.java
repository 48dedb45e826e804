package dev.pinwheel.etcd.embedded.state.v2;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A directory in the tree. */
final class DirectoryEntry extends TreeEntry {
    private final NavigableMap<String, TreeEntry> children = new TreeMap<>();

    DirectoryEntry(Key key, long createdIndex) {
        super(key, createdIndex);
    }

    Optional<TreeEntry> child(String name) {
        return Optional.ofNullable(children.get(name));
    }

    Collection<TreeEntry> children() {
        return children.values();
    }

    void put(TreeEntry child) {
        children.put(child.key().name(), child);
    }

    void remove(TreeEntry child) {
        children.remove(child.key().name());
    }

    /** Returns this directory with its children, or with all its descendants if {@code recursive} is set. */
    Node listing(Instant now, boolean recursive, boolean sorted) {
        // Without "sorted", etcd returns children in random order. Use reverse order, so that a test cannot
        // accidentally rely on sorting.
        Map<String, TreeEntry> ordered = sorted ? children : children.descendingMap();
        List<Node> nodes = ordered.values().stream()
                .filter(child -> !child.key().isHidden())
                .map(child -> recursive && child instanceof DirectoryEntry directory
                        ? directory.listing(now, true, sorted)
                        : child.snapshot(now))
                .toList();
        return snapshot(now, new Node.Directory(nodes));
    }

    @Override
    DirectoryEntry copy() {
        DirectoryEntry copy = new DirectoryEntry(key(), createdIndex());
        copy.expireAt(expiration());
        children.values().forEach(child -> copy.put(child.copy()));
        return copy;
    }

    /** Returns the created index, because a directory's modified index never changes. */
    @Override
    long modifiedIndex() {
        return createdIndex();
    }

    @Override
    List<Key> keys() {
        return Stream.concat(children.values().stream().flatMap(child -> child.keys().stream()), Stream.of(key()))
                .toList();
    }

    @Override
    Node.Content content() {
        return new Node.Directory(List.of());
    }

    @Override
    Node.Content contentWhenRemoved() {
        return content();
    }
}
