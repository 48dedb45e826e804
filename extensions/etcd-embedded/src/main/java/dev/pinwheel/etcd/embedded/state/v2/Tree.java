package dev.pinwheel.etcd.embedded.state.v2;

import java.time.Instant;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/** The node tree, plus an index of the nodes that have a TTL, ordered by expiration time. */
final class Tree {
    private static final Comparator<TreeEntry> BY_EXPIRATION = Comparator.comparing(
                    (TreeEntry entry) -> entry.expiration().orElse(Instant.MAX))
            .thenComparing(entry -> entry.key().path());

    private final DirectoryEntry root;
    private final NavigableSet<TreeEntry> expiring = new TreeSet<>(BY_EXPIRATION);

    Tree() {
        this(new DirectoryEntry(Key.ROOT, 0));
    }

    private Tree(DirectoryEntry root) {
        this.root = root;
    }

    Tree copy() {
        Tree copy = new Tree(root.copy());
        copy.queue(copy.root);
        return copy;
    }

    /** Returns the node at {@code key}, or throws if it does not exist. */
    TreeEntry find(Key key) throws KeysException {
        TreeEntry entry = root;
        for (Key part : key.pathFromRoot()) {
            DirectoryEntry directory = directory(entry);
            entry = directory.child(part.name()).orElseThrow(() -> KeysException.of(KeysErrorCode.KEY_NOT_FOUND, part));
        }
        return entry;
    }

    /** Returns the node at {@code key}; empty if it does not exist. */
    Optional<TreeEntry> lookUp(Key key) throws KeysException {
        TreeEntry entry = root;
        for (Key part : key.pathFromRoot()) {
            Optional<TreeEntry> child = directory(entry).child(part.name());
            if (child.isEmpty()) {
                return child;
            }
            entry = child.get();
        }
        return Optional.of(entry);
    }

    /** Adds a node, creating any missing parent directories. */
    void insert(TreeEntry entry, Optional<Instant> expiration) throws KeysException {
        DirectoryEntry parent = createDirectories(entry.key().parent(), entry.createdIndex());
        parent.put(entry);
        schedule(entry, expiration);
    }

    void remove(TreeEntry entry) throws KeysException {
        directory(find(entry.key().parent())).remove(entry);
        unschedule(entry);
    }

    /** Changes the expiration of a node in the tree. */
    void schedule(TreeEntry entry, Optional<Instant> expiration) {
        expiring.remove(entry);
        entry.expireAt(expiration);
        if (expiration.isPresent()) {
            expiring.add(entry);
        }
    }

    /** Returns the node that expired first. */
    Optional<TreeEntry> nextExpired(Instant now) {
        return expiring.stream().findFirst().filter(entry -> entry.hasExpired(now));
    }

    // A failure leaves the tree unchanged: only an existing file can block the path, and there are no files under a
    // newly created directory.
    private DirectoryEntry createDirectories(Key key, long index) throws KeysException {
        DirectoryEntry directory = root;
        for (Key part : key.pathFromRoot()) {
            Optional<TreeEntry> child = directory.child(part.name());
            if (child.isPresent()) {
                directory = directory(child.get());
            } else {
                DirectoryEntry added = new DirectoryEntry(part, index);
                directory.put(added);
                directory = added;
            }
        }
        return directory;
    }

    private void queue(TreeEntry entry) {
        if (entry.expiration().isPresent()) {
            expiring.add(entry);
        }
        if (entry instanceof DirectoryEntry directory) {
            directory.children().forEach(this::queue);
        }
    }

    private void unschedule(TreeEntry entry) {
        expiring.remove(entry);
        if (entry instanceof DirectoryEntry directory) {
            directory.children().forEach(this::unschedule);
        }
    }

    private static DirectoryEntry directory(TreeEntry entry) throws KeysException {
        if (entry instanceof DirectoryEntry directory) {
            return directory;
        }
        throw KeysException.of(KeysErrorCode.NOT_A_DIRECTORY, entry.key());
    }
}
