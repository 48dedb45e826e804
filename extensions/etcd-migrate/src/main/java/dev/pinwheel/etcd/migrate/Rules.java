package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.v2.keys.Action;
import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/** Turns a snapshot of v2, and the changes after it, into writes to v3. Not thread-safe. */
record Rules(Scope scope, Ttls ttls, Target target, Function<Duration, Long> leases, TtlWarning ttlWarning) {
    private static final Set<Action> REMOVALS = Set.of(Action.DELETE, Action.COMPARE_AND_DELETE, Action.EXPIRE);

    /** Writes the differences between the snapshot and v3, and reports how many keys are left to look at. */
    void apply(Source.Snapshot snapshot, Consumer<Integer> remaining) {
        List<Node> keys = snapshot.keys();
        if (!snapshot.nodes().containsKey(scope.from())) {
            throw sourceGone();
        }
        target.findForeignKeys(keys.stream().filter(this::isCopied).map(key -> scope.v3Key(key.key())));
        if (keys.isEmpty() && target.hasPermanentKeys()) {
            throw sourceGone();
        }
        target.advanceTo(snapshot.lastIndex());
        Set<String> gone = new TreeSet<>(target.copiedKeys(scope.prefix()));
        for (int i = 0; i < keys.size(); i++) {
            remaining.accept(keys.size() - i);
            gone.remove(scope.v3Key(keys.get(i).key()));
            write(keys.get(i));
        }
        gone.forEach(target::delete);
        target.flush();
    }

    /** Applies a change. Returns false if a new snapshot is needed to determine its effect. */
    boolean apply(WatchEvent.Change change) {
        Node node = change.node();
        String path = node.key();
        boolean isRemoval = REMOVALS.contains(change.action());
        boolean wasDirectory = change.prevNode().filter(Node::dir).isPresent();
        if (isRemoval) {
            requireInsideSource(path);
        }
        target.advanceTo(change.index());
        if (wasDirectory && !isRemoval) {
            boolean hadTtl = ttls.directories().contains(path);
            ttls.learn(node);
            return hadTtl == node.expiration().isPresent();
        }
        if (scope.hidden().stream().anyMatch(root -> root.startsWith(path + "/"))) {
            return false; // A hidden path under this node has its own watch, which may be ahead or behind.
        }
        if (wasDirectory) {
            ttls.forget(path);
            target.copiedKeys(scope.v3Key(path) + "/").forEach(target::delete);
        } else if (isRemoval || node.dir()) { // A new directory can replace a key.
            ttls.learn(node);
            target.delete(scope.v3Key(path));
        } else {
            write(node);
        }
        return true;
    }

    /** Returns whether the directory still exists, but has no keys. */
    boolean isEmptied(Source.Snapshot snapshot) {
        return snapshot.nodes().containsKey(scope.from()) && snapshot.keys().isEmpty();
    }

    /** Deletes the keys that a change removed, and ignores writes. Only correct if a later snapshot has no keys. */
    void applyIfDeletion(WatchEvent.Change change) {
        String path = change.node().key();
        boolean isKeyReplaced = change.node().dir()
                && change.prevNode().filter(old -> !old.dir()).isPresent();
        if (REMOVALS.contains(change.action()) || isKeyReplaced) {
            requireInsideSource(path);
            target.advanceTo(change.index());
            target.copiedKeys(scope.v3Key(path) + "/").forEach(target::delete);
            target.delete(scope.v3Key(path));
        }
    }

    boolean isCopied(Node key) {
        return Source.isReadable(key) && (scope.copiesTtl() || ttls.of(key).isEmpty());
    }

    boolean getsLease(Node key) {
        return isCopied(key) && ttls.of(key).isPresent();
    }

    private void write(Node key) {
        if (ttls.of(key).isPresent()) {
            ttlWarning.onKeyWithTtl(key);
        }
        if (isCopied(key)) {
            target.put(
                    scope.v3Key(key.key()),
                    key.value(),
                    ttls.of(key).map(leases).orElse(0L));
        } else {
            target.delete(scope.v3Key(key.key()));
        }
    }

    /** Ends the copy if the source directory itself, or one of its parents, was removed. */
    private void requireInsideSource(String removed) {
        if (!removed.startsWith(Scope.below(scope.from()))) {
            target.flush();
            throw sourceGone();
        }
    }

    private MigrationException sourceGone() {
        return new MigrationException(scope.from() + " was deleted or emptied in v2, so the copy stopped"
                + " rather than delete the keys from v3. "
                + target.state().howToStartOver());
    }
}
