package dev.pinwheel.etcd.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShardsTest extends WithCluster {
    private final BlockingQueue<Shard> started = new LinkedBlockingQueue<>();

    private void idle(Shard shard) throws InterruptedException {
        started.add(shard);
        untilInterrupted();
    }

    @Test
    void shard_thatMoves_letsItsJobSaveFirst() throws Exception {
        List<String> found = new CopyOnWriteArrayList<>();
        Worker first = recipes.shards("a", 4, shard -> {
            try {
                idle(shard);
            } finally {
                etcd.kv().guardedBy(shard).put("state/" + shard.number(), "saved " + shard.number());
            }
        });
        eventually(() -> started.size() == 4);

        try (Worker _ = others.shards("a", 4, shard -> {
            found.add(other.kv().get("state/" + shard.number()).orElseThrow().value());
            untilInterrupted();
        })) {
            eventually(() -> found.size() == 2);
            assertThat(found).containsExactlyInAnyOrder("saved 2", "saved 3");
            first.close();
            eventually(() -> found.size() == 4);
        }

        assertThat(entries("a/")).isEmpty();
        assertThat(started).hasSize(4).noneMatch(Shard::isHeld);
        assertThat(failedCallbacks).isEmpty();
        assertThat(lostLocks).isEmpty();
    }

    @Test
    void worker_thatLosesItsLease_stopsItsJobsAndJoinsAgain() throws Exception {
        try (Worker _ = recipes.shards("a", 1, this::idle)) {
            Shard old = started.take();
            long token = old.fencingToken();

            other.leases().revoke(entries("a/").get(0).leaseId());

            assertThat(started.take().fencingToken()).isGreaterThan(token);
            assertThatThrownBy(() -> etcd.kv().guardedBy(old).put("x", "1")).isInstanceOf(LockLostException.class);
            eventually(() -> lostLocks.equals(List.of("a")));
        }
    }

    @Test
    void worker_thatLosesItsLeaseWhileItJoins_triesAgain() throws Exception {
        cluster.faults()
                .next(1)
                .matching(TRANSACTIONS)
                .inject(Fault.status(5, "etcdserver: requested lease not found"));

        try (Worker _ = recipes.shards("a", 1, this::idle)) {
            assertThat(started.take().isHeld()).isTrue();
        }
    }

    @Test
    void batch_thatIsTooLarge_isSplit() {
        Recipes withLongKeys = Recipes.of(etcd.withNamespace("n".repeat(50_000)));

        try (Worker _ = withLongKeys.shards("a", 10, this::idle)) {
            eventually(() -> started.size() == 10);
        }

        assertThat(failedCallbacks).isEmpty();
    }

    @ParameterizedTest // L4.3
    @ValueSource(booleans = {false, true})
    void overwrittenShard_runsAgainWithAHigherToken_andWorkersCanJoin(boolean hasLease) throws Exception {
        try (Worker _ = recipes.shards("a", 1, this::idle)) {
            Shard old = started.take();
            long token = old.fencingToken();
            Put put = Put.of("a/owners/0", "edited");

            other.kv()
                    .put(
                            hasLease
                                    ? put.withLease(other.leases()
                                            .grant(Duration.ofHours(1))
                                            .id())
                                    : put);

            eventually(() -> !started.isEmpty());
            assertThat(started.take().fencingToken()).isGreaterThan(token);
            assertThat(old.isHeld()).isFalse();
            others.shards("a", 1, this::idle).close();
        }
    }

    @ParameterizedTest // L4.3
    @ValueSource(booleans = {false, true})
    void overwrittenShard_keepsItsKeyUntilTheJobHasEnded(boolean isClosing) throws Exception {
        CompletableFuture<Void> interrupted = new CompletableFuture<>();
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        CompletableFuture<Worker> worker = new CompletableFuture<>();
        worker.complete(recipes.shards("a", 2, shard -> {
            try {
                idle(shard);
            } finally {
                if (shard.number() == 0 && interrupted.complete(null)) {
                    mayEnd.join();
                    if (isClosing) {
                        worker.join().close();
                    }
                }
            }
        }));
        try (Worker _ = worker.join()) {
            eventually(() -> started.size() == 2);
            other.kv().put("a/owners/0", "edited");
            eventually(interrupted::isDone);

            other.kv().delete("a/owners/1"); // The worker restarts this shard, which shows that it has written again.
            eventually(() -> started.size() == 3);
            assertThat(other.kv().get("a/owners/0").map(KeyValue::value)).contains("edited");

            mayEnd.complete(null);
            eventually(() -> isClosing ? entries("a/").isEmpty() : started.size() == 4);
        } finally {
            mayEnd.complete(null);
        }
    }

    @Test // L4.3
    void overwrittenWorkerKey_isDeleted_andTheWorkerJoinsAgain() throws Exception {
        try (Worker _ = recipes.shards("a", 1, this::idle)) {
            started.take();
            String key = entries("a/workers/").get(0).key();

            other.kv().put(key, "1");

            eventually(() -> !started.isEmpty());
            assertThat(other.kv().get(key)).isEmpty();
        }
    }

    @Test
    void foreignKey_inPlaceOfAnOwner_stopsOnlyThatShard() throws Exception {
        long lease = other.leases().grant(Duration.ofHours(1)).id();
        other.kv().put(Put.of("a/owners/1", "").withLease(lease)); // With a lease, the key does not prevent joining.
        try (Worker _ = recipes.shards("a", 2, this::idle)) {
            Shard running = started.take();
            int before = cluster.journal().entries(TRANSACTIONS).size();

            other.kv().put("a/owners/1", "data");
            eventually(() -> cluster.journal().entries(TRANSACTIONS).size() >= before + 2);
            assertThat(running.isHeld()).isTrue();
            assertThat(other.kv().get("a/owners/1").map(KeyValue::value)).contains("data");
            other.kv().delete("a/owners/1");

            assertThat(started.take().number()).isOne();
        }
    }

    @Test
    @Tag("slow")
    void job_thatThrows_isReportedAndStartsAgain() throws Exception {
        IllegalStateException failure = new IllegalStateException("on purpose");
        try (Worker _ = recipes.shards("a", 1, shard -> {
            started.add(shard);
            throw failure;
        })) {
            assertThat(started.take()).isSameAs(started.take());
            eventually(() -> failedCallbacks.contains(failure));
        }
    }

    @Test
    void job_canCloseItsWorker() {
        CompletableFuture<Worker> worker = new CompletableFuture<>();
        worker.complete(recipes.shards("a", 2, _ -> worker.join().close()));

        awaitKeys("a/", 0);
    }

    @Test
    void closingClient_interruptsTheJobs_andEndsTheThreads() throws Exception {
        Worker worker = recipes.shards("closing", 1, this::idle);
        Shard shard = started.take();

        etcd.close();

        assertThat(shard.isHeld()).isFalse();
        eventually(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().matches("etcd-(shard|worker)-closing.*")));
        worker.close();
    }

    @Test
    @Tag("real-time") // close() waits at most 3 s for the client's leases to be revoked.
    void closingClient_deletesTheKeysOfItsWorkers() throws Exception {
        try (Worker _ = recipes.shards("a", 1, this::idle)) {
            started.take();

            etcd.close();

            assertThat(entries("a/")).isEmpty();
        }
    }

    @Test
    void differentShardCount_isRejected() {
        try (Worker _ = recipes.shards("a", 4, this::idle)) {
            assertThatThrownBy(() -> others.shards("a", 5, this::idle))
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContainingAll("count is 5", "use \"4\"", "stop all workers first");
            assertThat(other.leases().list()).hasSize(1);
        }
    }
}
