package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.migrate.Deletion.Reason;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.DeleteOptions;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.keys.KeysException;
import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v2.keys.PrevExist;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Deletes the compared keys from v2, each on condition of its index, and then the empty directories. */
final class SourceDeletion {
    private static final int THREADS = 16;
    private static final int NODES_PER_REPORT = 256;

    private final Source source;
    private final Verified verified;
    private final Predicate<Node> isInV3;
    private final LongConsumer progress;
    private final ExecutorService executor =
            Executors.newFixedThreadPool(THREADS, task -> V2Migration.daemon("delete", task));
    private final AtomicLong deleted = new AtomicLong();
    private final Map<String, Reason> refused = new ConcurrentHashMap<>();

    private SourceDeletion(Source source, Verified verified, Predicate<Node> isInV3, LongConsumer progress) {
        this.source = source;
        this.verified = verified;
        this.isInV3 = isInV3;
        this.progress = progress;
    }

    static Deletion run(EtcdV2Client v2, StateStore store, LongConsumer progress) {
        StateStore.Stored stored = store.require();
        Verified verified = store.verified(stored)
                .orElseThrow(() -> new MigrationException("no comparison has found the keys of "
                        + store.scope().from() + " in v3, so none is deleted; run --verify first"));
        Source source = new Source(v2, stored.state().scope().plus(store.scope()), store.retry());
        stored.state().requireSource(source.position());
        store.requireNoOverlap(stored.state().cluster());
        requireKeysInV3(store, stored.state());
        // This comes first, so that no copy can carry a deletion over to v3.
        State finished = store.update(state -> state.ownedBy(State.FINISHED, state.scope()))
                .state();
        SourceDeletion deletion = new SourceDeletion(source, verified, keptInV3(store, finished, verified), progress);
        try {
            deletion.deleteKeys(source.snapshot(finished));
            deletion.deleteDirectories(source.snapshot(finished));
            return deletion.result(source.snapshot(finished));
        } finally {
            deletion.executor.shutdownNow();
        }
    }

    /** Applications may change v3 after the comparison, but an empty prefix is more likely a mistake. */
    private static void requireKeysInV3(StateStore store, State state) {
        Get count = Get.prefix(store.scope().prefix()).countOnly();
        if (state.checksums().containsKey(0L)
                && store.retry().get(() -> store.kv().get(count)).count() == 0) {
            throw new MigrationException("v3 has lost all keys below "
                    + store.scope().prefix() + " since the comparison, so none is deleted. " + state.howToStartOver());
        }
    }

    /**
     * A copy that went on after the comparison has deleted or leased the keys of a directory that got a TTL. v2 has no
     * trace of that once the TTL is removed, so only v3 can tell.
     */
    private static Predicate<Node> keptInV3(StateStore store, State state, Verified verified) {
        if (state.index() <= verified.lastIndex()) {
            return node -> true;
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
        deleteAll(snapshot.keys().stream()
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
        byDepth.descendingMap().values().forEach(this::deleteAll);
    }

    private Deletion result(Source.Snapshot snapshot) {
        Map<String, Reason> left = new HashMap<>();
        for (Node node : snapshot.nodes().values()) {
            if (node.nodes().isEmpty() && !node.key().equals("/")) {
                left.put(
                        node.key(),
                        reasonToKeep(node, snapshot).orElse(refused.getOrDefault(node.key(), Reason.WRITTEN_LATER)));
            }
        }
        return new Deletion(deleted.get(), left);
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

    private void deleteAll(List<Node> nodes) {
        try {
            for (int i = 0; i < nodes.size(); i += NODES_PER_REPORT) {
                List<Future<?>> running = new ArrayList<>();
                for (Node node : nodes.subList(i, Math.min(nodes.size(), i + NODES_PER_REPORT))) {
                    running.add(executor.submit(() -> delete(node)));
                }
                for (Future<?> deletion : running) {
                    deletion.get();
                }
                progress.accept(deleted.get());
            }
        } catch (ExecutionException e) {
            throw MigrationException.of(e);
        } catch (InterruptedException e) {
            throw MigrationException.interrupted(e);
        }
    }

    private void delete(Node node) {
        KeysApi keys = source.client().keys();
        DeleteOptions options = node.dir() ? DeleteOptions.dir() : DeleteOptions.prevIndex(node.modifiedIndex());
        try {
            Optional<Node> before =
                    source.retry().get(() -> keys.delete(node.key(), options)).prevNode();
            if (node.dir()) {
                before.filter(found -> !found.dir()).ifPresent(this::restore);
            } else {
                deleted.incrementAndGet();
            }
        } catch (IllegalArgumentException tooLong) {
            refused.put(node.key(), Reason.UNREADABLE);
        } catch (KeysException e) {
            switch (e.code()) {
                case KEY_NOT_FOUND -> deleted.addAndGet(node.dir() ? 0 : 1); // An earlier attempt was applied.
                case DIRECTORY_NOT_EMPTY -> refused.put(node.key(), Reason.HIDDEN);
                case COMPARE_FAILED, NOT_A_FILE, NOT_A_DIRECTORY, NODE_EXISTS ->
                    refused.put(node.key(), Reason.WRITTEN_LATER);
                default -> throw e;
            }
        }
    }

    /** The deletion of a directory takes no condition, so it also deletes a key that has just replaced it. */
    private void restore(Node key) {
        SetOptions create = SetOptions.prevExist(PrevExist.NO);
        SetOptions options = key.ttl()
                .map(ttl -> create.withTtl(Duration.ofSeconds(Math.max(1, ttl.toSeconds()))))
                .orElse(create);
        source.retry().get(() -> source.client().keys().set(key.key(), key.value(), options));
    }
}
