package dev.pinwheel.etcd.tests.v3.watches;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.watch.KeyChange;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests realistic uses of {@code Mirror.onKeyChanges} (V5.3). */
class KeyChangesTest {
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(3);
    private final EmbeddedMember member = cluster.members().get(2);
    private final EtcdClient etcd = connect(member);
    private final EtcdClient others = connect(cluster.members().get(0));
    private final Kv kv = others.kv();

    private static EtcdClient connect(EmbeddedMember member) {
        return V3Clients.builder().endpoints(List.of(member.uri())).build();
    }

    @AfterEach
    void close() {
        etcd.close();
        others.close();
        cluster.close();
    }

    /**
     * Simulates a scheduler that reassigns a dead worker's tasks, even if the worker died and restarted while the
     * scheduler was disconnected.
     */
    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // The guide's example ignores the future.
    void scheduler_seesEachDeadWorkerAcrossAGap() {
        long lease = others.leases().grantOnce(Duration.ofMinutes(1));
        kv.put(Put.of("workers/a", "idle").withLease(lease));
        kv.put("workers/b", "idle");
        kv.put("workers/c", "idle");
        List<String> log = new CopyOnWriteArrayList<>();
        try (Mirror workers = etcd.kv().mirror(KeyRange.prefix("workers/"))) {
            // watches.md begins
            workers.onKeyChanges(changes -> {
                for (KeyChange change : changes.keys()) {
                    switch (change) {
                        case KeyChange.Removed _ -> log.add("fail over " + change.key());
                        case KeyChange.Updated updated ->
                            log.add(change.key() + " was " + updated.previous().value());
                        case KeyChange.Added _ -> {
                            if (!changes.isInitial()) {
                                log.add("welcome " + change.key());
                            }
                        }
                    }
                }
            });
            // watches.md ends
            others.leases().revoke(lease);
            await().until(() -> log.size() == 1);

            member.kill();
            kv.delete("workers/b");
            kv.put("workers/b", "idle");
            kv.put("workers/c", "busy");
            others.maintenance().compact(kv.put("other", "1").header().revision());
            member.restart();

            await().untilAsserted(() -> assertThat(log)
                    .containsExactly(
                            "fail over workers/a", "fail over workers/b", "welcome workers/b", "workers/c was idle"));
        }
    }

    /** Simulates a router that parses only the changed routes, and must never publish half of a transaction. */
    @Test
    void router_publishesWholeRevisionsUntilItsClientCloses() {
        kv.put("routes/blue", "100");
        List<Map<String, Integer>> published = new CopyOnWriteArrayList<>();
        Map<String, Integer> weights = new HashMap<>();
        try (Mirror routes = etcd.withNamespace("routes/")
                .async()
                .kv()
                .mirror(KeyRange.all())
                .join()) {
            CompletableFuture<Void> end = routes.onKeyChanges(changes -> {
                for (KeyChange change : changes.keys()) {
                    if (change instanceof KeyChange.Removed) {
                        weights.remove(change.key());
                    } else {
                        weights.put(change.key(), Integer.valueOf(change.entry().value()));
                    }
                }
                published.add(Map.copyOf(weights));
            });
            assertThat(published).containsExactly(Map.of("blue", 100));

            var unused = kv.commit(Txn.when().then(Put.of("routes/blue", "90"), Put.of("routes/green", "10")));
            unused = kv.commit(Txn.when().then(Delete.key("routes/blue"), Put.of("routes/green", "100")));
            await().untilAsserted(() -> assertThat(published)
                    .containsExactly(Map.of("blue", 100), Map.of("blue", 90, "green", 10), Map.of("green", 100)));

            etcd.close();
            assertThat(end)
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableThat()
                    .withMessageContaining("the client was closed");
        }
    }

    @Test
    void blockedListener_holdsUpNeitherTheMirrorNorOthers() {
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        List<Mirror.Changes> slow = new CopyOnWriteArrayList<>();
        List<Mirror.Changes> quick = new CopyOnWriteArrayList<>();
        try (Mirror mirror = etcd.kv().mirror(KeyRange.key("a"))) {
            var unused = mirror.onKeyChanges(changes -> {
                if (changes.isInitial() || release.join()) {
                    slow.add(changes);
                }
            });
            unused = mirror.onKeyChanges(quick::add);
            kv.put("a", "1");
            mirror.await(kv.put("a", "2").position());
            await().until(() -> quick.size() == 3);

            release.complete(true);
            await().untilAsserted(() -> assertThat(slow).isEqualTo(quick));
        }
    }
}
