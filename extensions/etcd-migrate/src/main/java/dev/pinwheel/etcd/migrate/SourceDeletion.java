package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.migrate.Deletion.Reason;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Deletes the verified keys from v2 if their index is unchanged, and then deletes the empty directories. */
final class SourceDeletion {
    private final Verified verified;
    private final Predicate<Node> isInV3;
    private final Deleter deleter;

    private SourceDeletion(Verified verified, Predicate<Node> isInV3, Deleter deleter) {
        this.verified = verified;
        this.isInV3 = isInV3;
        this.deleter = deleter;
    }

    static Deletion run(EtcdV2Client v2, StateStore store, LongConsumer progress) {
        StateStore.Stored stored = store.require();
        Verified verified = store.verified(stored)
                .orElseThrow(() -> new MigrationException("cannot delete the v2 keys, because the copy of "
                        + store.scope().from() + " has not been verified. Run --verify first"));
        Source source = new Source(v2, stored.state().scope().plus(store.scope()), store.retry());
        stored.state().requireSource(source.position());
        store.requireNoOverlap(stored.state().cluster());
        requireKeysInV3(store, stored.state());
        // Mark the migration as finished first, so that a running copy cannot replicate the deletes to v3.
        State finished = store.update(state -> state.ownedBy(State.FINISHED, state.scope()))
                .state();
        try (Deleter deleter = new Deleter(v2.keys(), store.retry(), progress)) {
            SourceDeletion deletion = new SourceDeletion(verified, keptInV3(store, finished, verified), deleter);
            deletion.deleteKeys(source.snapshot(finished));
            deletion.deleteDirectories(source.snapshot(finished));
            return deletion.result(source.snapshot(finished));
        }
    }

    /**
     * Fails if the v3 prefix is empty although the state records permanent keys. Applications may change v3 after the
     * comparison, but an empty prefix is probably a mistake.
     */
    private static void requireKeysInV3(StateStore store, State state) {
        Get count = Get.prefix(store.scope().prefix()).countOnly();
        if (state.checksums().containsKey(0L)
                && store.retry().get(() -> store.kv().get(count)).count() == 0) {
            throw new MigrationException("cannot delete the v2 keys, because all v3 keys under "
                    + store.scope().prefix() + " have disappeared since the copy was"
                    + " verified. " + state.howToStartOver());
        }
    }

    /**
     * Returns a test for whether v3 still has a permanent copy of a key. If a v2 directory was given a TTL after the
     * comparison, a running copy has deleted its keys from v3 or attached them to a lease. Once that TTL is removed,
     * only v3 shows that this happened. If the copy has not advanced since the comparison, every key passes and v3 is
     * not read.
     */
    private static Predicate<Node> keptInV3(StateStore store, State state, Verified verified) {
        if (state.index() <= verified.firstIndex()) {
            return _ -> true;
        }
        Scope scope = state.scope();
        Set<Bytes> permanent = store.retry()
                .get(() -> store.kv().scan(Get.prefix(scope.prefix())).stream()
                        .filter(key -> key.leaseId() == 0)
                        .map(KeyValue::keyBytes)
                        .collect(Collectors.toSet()));
        return node -> node.dir() || permanent.contains(Bytes.utf8(scope.v3Key(node.key())));
    }

    private void deleteKeys(Source.Snapshot snapshot) {
        deleter.deleteAll(snapshot.keys().stream()
                .filter(key -> reasonToKeep(key, snapshot).isEmpty())
                .toList());
    }

    private void deleteDirectories(Source.Snapshot snapshot) {
        NavigableMap<Integer, List<Node>> byDepth = snapshot.nodes().values().stream()
                .filter(node -> node.dir()
                        && !node.key().equals("/")
                        && reasonToKeep(node, snapshot).isEmpty())
                .collect(Collectors.groupingBy(
                        node -> Scope.parents(node.key()).size(), TreeMap::new, Collectors.toList()));
        byDepth.descendingMap().values().forEach(deleter::deleteAll);
    }

    private Deletion result(Source.Snapshot snapshot) {
        Map<String, Reason> left = new HashMap<>();
        for (Node node : snapshot.nodes().values()) {
            if (node.nodes().isEmpty() && !node.key().equals("/")) {
                left.put(
                        node.key(),
                        reasonToKeep(node, snapshot)
                                .or(() -> deleter.refusal(node.key()))
                                .orElse(Reason.WRITTEN_LATER));
            }
        }
        return new Deletion(deleter.keysDeleted(), left);
    }

    private Optional<Reason> reasonToKeep(Node node, Source.Snapshot snapshot) {
        if (snapshot.ttls().of(node).isPresent()) {
            return Optional.of(Reason.TTL);
        }
        if (!Source.isReadable(node)) {
            return Optional.of(Reason.UNREADABLE);
        }
        return verified.covers(node) && isInV3.test(node) ? Optional.empty() : Optional.of(Reason.WRITTEN_LATER);
    }
}
