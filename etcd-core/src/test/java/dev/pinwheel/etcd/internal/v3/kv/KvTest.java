package dev.pinwheel.etcd.internal.v3.kv;

import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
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
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the key-value API on a healthy cluster. */
class KvTest {
    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final EtcdClient client = etcd.client();
    private final Kv kv = client.kv();

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void conditionalWrites_returnWhetherTheyWrote() {
        assertThat(kv.putIfAbsent("a", "1")).isTrue();
        assertThat(kv.putIfAbsent("a", "2")).isFalse();
        KeyValue first = kv.get("a").orElseThrow();
        assertThat(kv.putIfUnchanged(first, "3")).isTrue();
        assertThat(kv.putIfUnchanged(first, "4")).isFalse();
        assertThat(kv.deleteIfUnchanged(first)).isFalse();
        assertThat(kv.get("a").map(KeyValue::value)).contains("3");
        assertThat(kv.deleteIfUnchanged(kv.get("a").orElseThrow())).isTrue();
        assertThat(kv.delete("a")).isFalse();
    }

    @Test // E8
    void transact_afterFunctionReturned_rejectsWritesButStillReads() {
        kv.put("old", "1");
        Kv.Transaction ended = kv.transact(tx -> tx.put("a", "1"));

        assertThatIllegalStateException().isThrownBy(() -> ended.put("b", "2"));
        assertThatIllegalStateException().isThrownBy(() -> ended.put(Put.keepValue("missing")));
        assertThatIllegalStateException().isThrownBy(() -> ended.delete("old"));
        assertThatIllegalStateException().isThrownBy(() -> ended.delete(Bytes.utf8("old")));
        assertThat(ended.get("old")).isPresent();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void transact_putKeepsLease_laterGetShowsIt(boolean readsFirst) {
        long lease = client.leases().grantOnce(Duration.ofMinutes(1));
        kv.put(Put.of("a", "1").withLease(lease));

        KeyValue seen = kv.transact(tx -> {
            if (readsFirst) {
                tx.put("a", tx.get("a").orElseThrow().value() + "2");
            } else {
                tx.put(Put.of("a", "12").keepLease());
            }
            return tx.get("a").orElseThrow();
        });

        assertThat(seen.value()).isEqualTo("12");
        assertThat(seen.leaseId()).isEqualTo(lease);
    }

    @Test
    void guardPrefixEqualsNamespace_hidesNoUserKey_andKeepsGuardNames() {
        try (EtcdClient tenant =
                etcd.builder().namespace("app/").exactlyOncePrefix("app/").build()) {
            tenant.kv().exactlyOnce().put("pinwheel/own", "1");

            assertThat(tenant.kv().scan(Get.range(KeyRange.all())).stream())
                    .map(KeyValue::key)
                    .contains("pinwheel/own");
            assertThat(etcd.store().entries().keySet()).anyMatch(key -> key.matches("app/[0-9a-f]+/1"));
        }
    }

    @Test
    void guardPrefixInsideNamespace_scanOmitsGuards() {
        try (EtcdClient tenant = etcd.builder()
                .namespace("app/")
                .exactlyOncePrefix("app/pinwheel/")
                .build()) {
            tenant.kv().exactlyOnce().put("own", "1");

            assertThat(tenant.kv().scan(Get.range(KeyRange.all())).stream())
                    .map(KeyValue::key)
                    .containsExactly("own");
        }
    }

    @Test
    void asyncCalls_doTheSame() {
        AsyncKv async = client.async().kv();
        assertThat(join(async.putIfAbsent("a", "1"))).isTrue();
        assertThat(join(async.putIfAbsent("a", "2"))).isFalse();
        KeyValue first = join(async.get("a")).orElseThrow();
        assertThat(join(async.putIfUnchanged(first, Bytes.utf8("3")))).isTrue();
        assertThat(join(async.deleteIfUnchanged(first))).isFalse();
        join(async.put("b", "4"));
        assertThat(etcd.store().entries()).isEqualTo(Map.of("a", "3", "b", "4"));
        assertThat(join(async.delete("b"))).isTrue();
    }

    @Test
    void putIfUnchanged_keepsTheLease() {
        kv.put(Put.of("a", "1").withLease(7));
        assertThat(kv.putIfUnchanged(kv.get("a").orElseThrow(), "2")).isTrue();
        assertThat(kv.get("a").orElseThrow().leaseId()).isEqualTo(7);
    }

    @Test
    void transact_afterAConflict_runsAgain() {
        kv.put(Put.of("visits", "1").withLease(7));
        int[] runs = {0};

        String visits = kv.transact(tx -> {
            String next = tx.get("visits").orElseThrow().value() + "+";
            if (runs[0]++ == 0) {
                kv.transact(rival -> rival.put(Put.of("visits", "2").withLease(7)));
            }
            tx.put("visits", next).put("last", next).delete("none");
            return tx.get("visits").orElseThrow().value();
        });

        assertThat(visits).isEqualTo("2+");
        assertThat(runs[0]).isEqualTo(2);
        assertThat(etcd.store().entries()).isEqualTo(Map.of("visits", "2+", "last", "2+"));
        assertThat(kv.get("visits").orElseThrow().leaseId()).isEqualTo(7);
    }

    @Test
    void transact_putThatKeepsTheValue_keepsTheLastOne() {
        kv.put("a", "1");
        kv.put("b", "1");
        kv.transact(tx -> tx.put(Put.keepValue("a").withLease(7))
                .put("b", "2")
                .put(Put.keepValue("b").withLease(8))
                .put(Put.of("b", tx.get("b").orElseThrow().value() + "3").keepLease()));
        assertThat(etcd.store().entries()).isEqualTo(Map.of("a", "1", "b", "23"));
        assertThat(kv.get("a").orElseThrow().leaseId()).isEqualTo(7);
        assertThat(kv.get("b").orElseThrow().leaseId()).isEqualTo(8);
    }

    @Test
    void transact_putThatKeepsTheValueOfAMissingKey_isRefused() {
        kv.put("deleted", "1");
        for (Put put : List.of(Put.keepValue("missing"), Put.keepValue("deleted"))) {
            assertThatThrownBy(() -> kv.transact(tx -> tx.delete("deleted").put(put)))
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("the key does not exist");
        }
        assertThat(etcd.store().entries()).containsOnlyKeys("deleted");
    }

    @Test
    void transact_putAfterDeletion_canKeepTheLease() {
        kv.put(Put.of("a", "1").withLease(7));
        kv.transact(tx -> tx.delete("a").put(Put.of("a", "2").keepLease()));
        assertThat(kv.get("a").orElseThrow().value()).isEqualTo("2");
        assertThat(kv.get("a").orElseThrow().leaseId()).isEqualTo(7);
    }

    @Test
    void firstWriteWithoutAValue_isRefused() {
        assertThatThrownBy(() -> kv.putIfAbsent(Put.keepValue("a").withLease(7)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("uses keepValue. Create it with Put.of");
        assertThatThrownBy(() -> client.leases().register(Put.keepValue("a"), Duration.ofSeconds(9)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Create it with Put.of");
    }

    @Test
    void transact_readsOneRevision() {
        kv.put("a", "1");
        kv.put("b", "1");
        String read = kv.transact(tx -> {
            String a = tx.get("a").orElseThrow().value();
            kv.transact(rival -> rival.put("b", "2"));
            return a + tx.get("b").orElseThrow().value();
        });
        assertThat(read).isEqualTo("11");
    }

    @Test
    void transactWithPosition_returnsThatOfTheWritesOrReads() {
        Kv.Transacted<String> written = kv.transactWithPosition(tx -> {
            tx.get("a");
            tx.put("a", "1");
            return "done";
        });
        assertThat(written.value()).isEqualTo("done");
        assertThat(written.position()).isEqualTo(kv.get(Get.key("a")).position());
        assertThat(client.kv().exactlyOnce().transactWithPosition(tx -> tx.put("b", "1")))
                .satisfies(once -> assertThat(once.position().revision())
                        .isEqualTo(kv.get("b").orElseThrow().modRevision()));

        long revision = etcd.store().revision();
        assertThat(kv.transactWithPosition(tx -> tx.get("a")).position().revision())
                .isEqualTo(revision);
        assertThat(kv.transactWithPosition(_ -> 0).position()).hasToString("v3:@0");
    }

    @Test
    void transact_thatThrows_writesNothing() {
        assertThatThrownBy(() -> kv.transact(tx -> {
                    tx.put("a", "1");
                    throw new IllegalStateException("not enough money");
                }))
                .hasMessage("not enough money");
        assertThat(etcd.store().entries()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void transact_whoseWorkReadsACompactedRevision_throws(boolean hasRead) {
        assertThatThrownBy(() -> kv.transact(tx -> {
                    if (hasRead) {
                        tx.get("b");
                    }
                    etcd.then(_ ->
                            ScriptedTransport.grpcError(11, "etcdserver: mvcc: required revision has been compacted"));
                    return client.kv().get(Get.key("a").atRevision(1));
                }))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(RefusedException.Reason.COMPACTED));
    }

    @Test // K6
    void namespace_coversRequestsAndResults() {
        kv.put("a/", "outside");
        kv.put("a0", "outside");
        Kv inside = client.withNamespace("a").withNamespace("/").kv();
        assertThat(inside.putIfAbsent("x", "1")).isTrue();
        inside.put("y", "2");
        assertThat(etcd.store().entries().keySet()).containsExactly("a/", "a/x", "a/y", "a0");

        assertThat(inside.get(Get.range(KeyRange.all())).entries())
                .extracting(KeyValue::key)
                .containsExactly("x", "y");
        assertThat(inside.scan(Get.prefix("y"))).extracting(KeyValue::key).containsExactly("y");
        Txn.Result swapped = inside.commit(Txn.when(Condition.exists("x"), Condition.missing("z"))
                .then(Get.key("x"), Delete.range(KeyRange.all())));
        assertThat(swapped.get(0).first().orElseThrow().key()).isEqualTo("x");
        assertThat(etcd.store().entries().keySet()).containsExactly("a/", "a0");
    }

    @Test
    void scan_requestedInOnSubscribe_deliversEachEntryOnce() {
        kv.putAll(List.of(Put.of("key1", "1"), Put.of("key2", "2")));
        List<String> keys = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> end = new CompletableFuture<>();
        try (EtcdClient direct = etcd.builder().callbackExecutor(Runnable::run).build()) {
            direct.async().kv().scan(Get.prefix("key")).subscribe(new Flow.Subscriber<>() {
                @Override
                public void onSubscribe(Flow.Subscription subscription) {
                    subscription.request(Long.MAX_VALUE);
                }

                @Override
                public void onNext(KeyValue entry) {
                    keys.add(entry.key());
                }

                @Override
                public void onError(Throwable failure) {
                    end.completeExceptionally(failure);
                }

                @Override
                public void onComplete() {
                    end.complete(null);
                }
            });
            join(end);
        }
        assertThat(keys).containsExactly("key1", "key2");
        assertThat(etcd.transport().sent()).hasSize(2);
    }

    @Test
    void withDeadline_ofZero_isRefusedWithoutPromisingNone() {
        assertThatThrownBy(() -> client.withDeadline(Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("deadline must be positive: PT0S. To keep the client's own deadline, omit withDeadline");
    }

    @Test
    void getOfARange_thatTakesTooLong_suggestsAScan() {
        etcd.transport().onAny(_ -> ScriptedTransport.silence());
        Kv impatient = client.withDeadline(Duration.ofMillis(50)).kv();
        assertThatThrownBy(() -> impatient.get(Get.prefix("key")))
                .isInstanceOf(DeadlineExceededException.class)
                .hasMessageEndingWith("use scan to read it page by page");
        for (Get small : List.of(
                Get.key("key"), Get.prefix("key").countOnly(), Get.prefix("key").limit(9))) {
            assertThatThrownBy(() -> impatient.get(small)).hasMessageNotContaining("scan");
        }
        etcd.transport().onAny(_ -> ScriptedTransport.refuse());
        assertThatThrownBy(() -> impatient.get(Get.prefix("key"))).hasMessageNotContaining("scan");
    }

    @Test // K5
    void scan_readsEveryPageAtOneRevision() {
        kv.putAll(numbered(0, 700));
        var scan = kv.scan(Get.prefix("key"));
        kv.delete(Delete.prefix("key"));

        assertThat(scan)
                .extracting(KeyValue::key)
                .hasSize(700)
                .doesNotHaveDuplicates()
                .isSorted();
        assertThat(scan.stream().skip(600)).hasSize(100);
        assertThat(scan.position().revision()).isEqualTo(etcd.store().revision() - 1);
        long revision = scan.position().revision();
        assertThat(kv.scan(Get.prefix("key").limit(300).atRevision(revision))).hasSize(300);
        assertThat(kv.scan(Get.prefix("key"))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"4000, ''", "2000, longer than the body limit of 2000 bytes; raise it"}) // K5
    void scan_pageAboveTheBodyLimit_isReadInParts(int limit, String problem) {
        ScriptedEtcd other = new ScriptedEtcd();
        try (EtcdClient careful = other.builder().bodyLimit(limit).build()) {
            careful.kv().putAll(numbered(0, 40));
            careful.kv().put("key2", "x".repeat(3000));
            if (problem.isEmpty()) {
                assertThat(careful.kv().scan(Get.prefix("key"))).hasSize(41);
            } else {
                assertThatThrownBy(() -> careful.kv().scan(Get.prefix("key")).forEach(_ -> {}))
                        .hasMessageContaining(problem);
            }
        }
    }

    @Test
    void putAll_writesBatches() {
        Bytes large = Bytes.of(new byte[700_000]);
        kv.putAll(numbered(0, 300));
        assertThat(etcd.store().revision()).isEqualTo(1 + 3);
        kv.putAll(List.of(Put.of("a", "1"), Put.of("a", "2"), Put.of("b", large), Put.of("c", large)));
        assertThat(etcd.store().revision()).as("a twice, b and c apart").isEqualTo(4 + 3);
        assertThat(kv.get("a").map(KeyValue::value)).contains("2");
    }

    private static List<Put> numbered(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(i -> Put.of("key" + (1000 + i), "value" + i))
                .toList();
    }
}
