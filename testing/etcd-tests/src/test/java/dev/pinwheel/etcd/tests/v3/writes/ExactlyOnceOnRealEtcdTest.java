package dev.pinwheel.etcd.tests.v3.writes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.tests.support.LossyTransport;
import dev.pinwheel.etcd.tests.support.SharedEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.Mirror;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests exactly-once writes against real etcd, in combination with locks, leases, namespaces, batching and watches. */
@Tag("real-etcd")
class ExactlyOnceOnRealEtcdTest {
    @RegisterExtension
    static final SharedEtcd ETCD = new SharedEtcd();

    private final LossyTransport transport = new LossyTransport(V3Clients.TRANSPORT);
    private EtcdClient client;
    private Kv once;

    @BeforeEach
    void connect() {
        client = V3Clients.builder()
                .transport(transport)
                .endpoints(ETCD.command().endpoints())
                .build();
        once = client.kv().exactlyOnce();
        ETCD.client().kv().delete(Delete.range(KeyRange.all()));
        once.put("before", "1"); // The first exactly-once write creates the client's guard key.
    }

    @AfterEach
    void close() {
        client.close();
        assertThat(ETCD.client().kv().scan(Get.prefix("pinwheel/"))).isEmpty();
    }

    private static void deleteGuards() {
        assertThat(ETCD.client().kv().delete(Delete.prefix("pinwheel/")).deleted())
                .isPositive();
    }

    @Test
    void appliedWriteWhoseGuardWasDeleted_isFoundInTheHistory() {
        transport.loseResponse(ExactlyOnceOnRealEtcdTest::deleteGuards);
        assertThat(once.put(Put.of("before", "2").returnPrevious()).previous().map(KeyValue::value))
                .contains("1");
        assertThat(client.kv().get("before").orElseThrow().version()).isEqualTo(2);
        once.put("before", "3");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void overlappingOpenEndedDeletions_haveTheSameResultIfTheResponseIsLost(boolean isLost) {
        once.put("y", "old");
        once.put("z", "old");
        KeyValue y = once.get("y").orElseThrow();
        Delete fromX = Delete.range(new KeyRange(Bytes.utf8("x"), Bytes.utf8("")));
        if (isLost) {
            transport.loseResponse(() -> {});
        }

        Txn.Result result = once.commit(Txn.when().then(Delete.key("z"), fromX.returnPrevious(), fromX));

        assertThat(result.results())
                .containsExactly(
                        new Delete.Result(result.header(), 1, List.of()),
                        new Delete.Result(result.header(), 1, List.of(y)),
                        new Delete.Result(result.header(), 0, List.of()));
    }

    @Test
    void unmetWriteWhoseGuardWasDeleted_isSentAgain() {
        transport.loseResponse(() -> {
            deleteGuards();
            assertThat(ETCD.client().kv().delete("before")).isTrue();
        });
        assertThat(once.putIfAbsent("before", "2")).isTrue();
    }

    @Test
    void guardDeletedAndHistoryCompacted_outcomeStaysUnknown() {
        transport.loseResponse(() -> {
            deleteGuards();
            ETCD.client()
                    .maintenance()
                    .compact(ETCD.client().kv().put("other", "1").header().revision());
        });
        ClusterException unknown = catchThrowableOfType(ClusterException.class, () -> once.put("a", "1"));
        assertThat(unknown).hasMessageContaining("was deleted").hasMessageContaining("compacted");
        assertThat(unknown.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(unknown.wasApplied()).isCompletedExceptionally();
        once.put("a", "2");
    }

    @Test
    void lockAndNamespace_areCombinedWithIt() {
        EtcdClient team = client.withNamespace("team/");
        Lock lock = team.locks().acquire("editor");
        Kv guarded = team.kv().guardedBy(lock).exactlyOnce();
        transport.loseResponse(() -> {});
        assertThat(guarded.putIfAbsent("a", "1")).isTrue();
        assertThat(guarded.putIfAbsent("a", "2")).isFalse();
        Txn both = Txn.when(Condition.missing("a")).then(Put.of("b", "1")).otherwise(Put.of("c", "1"), Delete.key("a"));
        transport.loseResponse(() -> {});
        assertThat(guarded.commit(both).succeeded()).isFalse();
        assertThat(client.kv().get("team/c").orElseThrow().version()).isEqualTo(1);

        assertThat(ETCD.client().kv().delete(Delete.prefix("team/editor/")).deleted())
                .isEqualTo(1);
        assertThatThrownBy(() -> guarded.put("a", "3")).isInstanceOf(LockLostException.class);
        assertThatThrownBy(() -> guarded.putIfAbsent("a", "3")).isInstanceOf(LockLostException.class);
        assertThat(client.kv().get("team/a")).isEmpty();
        closeLost(lock);
    }

    private static void closeLost(Lock lock) {
        try {
            lock.close();
        } catch (LockLostException _) {
            // The test deleted the lock's key on purpose.
        }
    }

    @Test
    void joinedPuts_keepTheirLockLeaseAndNamespace() {
        EtcdClient team = client.withNamespace("team/");
        AsyncKv joined = team.async().kv().exactlyOnce().joined();
        Lock lock = team.locks().acquire("editor");
        AsyncKv guarded = joined.guardedBy(lock);
        try (Lease lease = client.leases().grant(Duration.ofMinutes(1))) {
            int rounds = 0;
            long revisions;
            // Repeat until some puts share a transaction. That happens only if this thread issues them faster than etcd
            // responds, which a busy machine can prevent.
            do {
                List<CompletableFuture<Put.Result>> puts = IntStream.range(0, 40)
                        .mapToObj(i -> (i % 2 == 0 ? joined : guarded)
                                .put(Put.of("key" + i, "1").withLease(lease)))
                        .toList();
                revisions = puts.stream()
                        .map(put -> put.join().header().revision())
                        .distinct()
                        .count();
            } while (revisions == 40 && ++rounds < 100);
            assertThat(revisions).isLessThan(40);

            // Test a rejected put separately, because a rejection makes the client resend every put in that batch
            // individually.
            List<CompletableFuture<Put.Result>> others = IntStream.range(0, 10)
                    .mapToObj(i -> joined.put("beside" + i, "1"))
                    .toList();
            CompletableFuture<Put.Result> refused =
                    joined.put(Put.of("other", "1").withLease(lease.id() + 1));
            assertThat(others).allSatisfy(put -> assertThat(put).succeedsWithin(Duration.ofSeconds(10)));
            assertThatThrownBy(refused::join).hasCauseInstanceOf(RefusedException.class);
            assertThat(client.kv().get(Get.prefix("team/key")).entries())
                    .hasSize(40)
                    .allMatch(entry -> entry.leaseId() == lease.id());
        }
        ETCD.client().kv().delete(Delete.prefix("team/editor/"));
        List<CompletableFuture<Put.Result>> late = IntStream.range(0, 10)
                .mapToObj(i -> guarded.put("late" + i, "1"))
                .toList();
        assertThat(joined.put("a", "1")).succeedsWithin(Duration.ofSeconds(10));
        assertThat(late).allSatisfy(put -> assertThatThrownBy(put::join).hasCauseInstanceOf(LockLostException.class));
        assertThat(client.kv().get(Get.prefix("team/late")).entries()).isEmpty();
        closeLost(lock);
    }

    @Test
    void largestTransactions_areAccepted() {
        Put[] puts =
                IntStream.range(0, 127).mapToObj(i -> Put.of("key" + i, "")).toArray(Put[]::new);
        assertThat(once.commit(Txn.when().then(puts)).results()).hasSize(127);
        Txn both = Txn.when(Condition.missing("key1")).then(Put.of("a", "1")).otherwise(Arrays.copyOf(puts, 126));
        assertThat(once.commit(both).succeeded()).isFalse();
        assertThat(once.delete(Delete.range(KeyRange.all())).deleted()).isEqualTo(128);
        once.put("a", "1");
    }

    @Test
    void watchAndMirrorOfEverything_leaveGuardsOut() {
        try (Watcher watcher = client.kv().watch(KeyRange.all());
                Mirror mirror = client.kv().mirror(KeyRange.all())) {
            deleteGuards();
            Put.Result written = once.put("a", "1");
            WatchEvent event = watcher.next(Duration.ofSeconds(10)).orElseThrow();
            assertThat(event)
                    .isInstanceOfSatisfying(
                            WatchEvent.Put.class, put -> assertThat(put.key()).isEqualTo("a"));
            assertThat(event.position()).isEqualTo(written.position());
            mirror.await(written.position());
            assertThat(mirror.entries()).extracting(KeyValue::key).containsExactly("a", "before");
        }
    }
}
