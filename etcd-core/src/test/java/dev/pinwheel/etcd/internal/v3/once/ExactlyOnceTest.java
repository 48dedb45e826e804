package dev.pinwheel.etcd.internal.v3.once;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.grpcError;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.reset;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silence;
import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.elapsed;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static dev.pinwheel.etcd.internal.client.VirtualTime.settle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.v3.EtcdClient;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests exactly-once writes on a cluster that loses requests and responses. */
class ExactlyOnceTest {
    private static final String FULL = "etcdserver: mvcc: database space exceeded";

    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final EtcdClient client =
            etcd.builder().responseTimeout(Duration.ofMillis(200)).build();
    private final Kv kv = client.kv();
    private final Kv once = kv.exactlyOnce();

    /** A fault that affects a write's first attempts. */
    enum Fault {
        NONE,
        REQUEST_LOST,
        RESPONSE_LOST,
        ALL_MEMBERS_FAIL,
        NO_LEADER_AFTERWARDS,
        /** A proxy loses its connection to the member after forwarding the write. */
        PROXY_ERROR;

        void inject(ScriptedEtcd etcd) {
            switch (this) {
                case NONE -> {}
                case REQUEST_LOST -> etcd.thenLoseRequest();
                case RESPONSE_LOST -> etcd.thenLoseResponse();
                case ALL_MEMBERS_FAIL ->
                    etcd.thenLoseRequest().thenLoseRequest().thenLoseRequest().thenLoseResponse();
                case NO_LEADER_AFTERWARDS -> etcd.thenLoseResponse().then(_ -> grpcError(14, "etcdserver: no leader"));
                case PROXY_ERROR -> thenApplyAndFail(etcd, 13, "stream terminated by RST_STREAM");
            }
        }
    }

    /** Applies the next request, but responds with the given error. */
    private static void thenApplyAndFail(ScriptedEtcd etcd, int code, String text) {
        etcd.then(request -> {
            etcd.answer(request);
            return grpcError(code, text);
        });
    }

    /** The first exactly-once write creates a guard key. Do that now, so that faults hit the write under test. */
    @BeforeEach
    void begin() {
        once.put("before", "1");
    }

    @AfterEach
    void close() {
        client.close();
        assertThat(etcd.store().entries().keySet()).noneMatch(key -> key.startsWith("pinwheel/"));
    }

    @ParameterizedTest
    @EnumSource
    void write_takesEffectOnce(Fault fault) {
        fault.inject(etcd);
        assertThat(once.put(Put.of("before", "2").returnPrevious()).previous().map(KeyValue::value))
                .contains("1");
        fault.inject(etcd);
        assertThat(once.putIfAbsent("a", "1")).isTrue();
        fault.inject(etcd);
        assertThat(once.putIfAbsent("a", "1")).isFalse();
        KeyValue read = kv.get("a").orElseThrow();
        fault.inject(etcd);
        assertThat(once.putIfUnchanged(read, "1")).isTrue();
        assertThat(kv.get("a").orElseThrow().version()).isEqualTo(2);
        fault.inject(etcd);
        assertThat(once.delete("a")).isTrue();
        fault.inject(etcd);
        assertThat(once.delete("a")).isFalse();
        fault.inject(etcd);
        assertThat(join(client.async().kv().exactlyOnce().put("b", "1")).previous())
                .isEmpty();
        assertThat(kv.get("b").orElseThrow().version()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource
    void transaction_takesEffectOnce(Fault fault) {
        Txn both = Txn.when(Condition.missing("a"))
                .then(Get.key("before"), Put.of("a", "1"), Get.key("a"))
                .otherwise(Delete.prefix("a"), Put.of("b", "1"));
        fault.inject(etcd);
        Txn.Result first = once.commit(both);
        assertThat(first.succeeded()).isTrue();
        assertThat(first.get(0).first().map(KeyValue::value)).contains("1");
        assertThat(first.get(2).first().map(KeyValue::value)).contains("1");
        fault.inject(etcd);
        Txn.Result second = once.commit(both);
        assertThat(second.succeeded()).isFalse();
        assertThat(((Delete.Result) second.results().get(0)).deleted()).isEqualTo(1);
        fault.inject(etcd);
        Txn.Result unmet = once.commit(
                Txn.when(Condition.missing("b")).then(Put.of("b", "2")).otherwise(Get.key("b")));
        assertThat(unmet.succeeded()).isFalse();
        assertThat(unmet.get(0).first().orElseThrow().version()).isEqualTo(1);
        fault.inject(etcd);
        once.transact(tx -> tx.put("c", "1").put("d", "1"));
        assertThat(kv.get("c").orElseThrow().version()).isEqualTo(1);
    }

    @Test
    void writeThatUsesTheLastSpace_isKnownToBeApplied() {
        thenApplyAndFail(etcd, 8, FULL);
        assertThat(once.put(Put.of("before", "2").returnPrevious()).previous().map(KeyValue::value))
                .contains("1");
        once.put("a", "1");
        assertThat(kv.get("a").orElseThrow().version()).isEqualTo(1);
    }

    @Test // K7
    void responseTooLargeForAProxy_writeIsKnownToBeApplied() {
        thenApplyAndFail(etcd, 8, "grpc: received message larger than max (5000000 vs. 4194304)");
        assertThat(once.delete(Delete.key("before").returnPrevious()).deleted()).isEqualTo(1);

        etcd.then(_ -> grpcError(3, "etcdserver: request is too large"));
        RefusedException refused = catchThrowableOfType(RefusedException.class, () -> once.put("a", "1"));
        assertThat(refused.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }

    @Test // K7
    void falseRefusal_doesNotLoseTheNextWrite() {
        thenApplyAndFail(etcd, 7, "RBAC: access denied");
        assertThatThrownBy(() -> once.put("a", "1")).isInstanceOf(RefusedException.class);
        once.put("b", "1");
        assertThat(etcd.store().entries()).containsKey("b");
    }

    @Test // K7
    void falseNotProcessed_doesNotLoseTheNextWrite() {
        // Simulate a proxy that retries the write after a broken connection and forwards only the second response.
        thenApplyAndFail(etcd, 14, "etcdserver: no leader");
        etcd.then(_ -> {
            etcd.transport().onAny(_ -> ScriptedTransport.refuse());
            return ScriptedTransport.refuse();
        });
        EtcdException failed = catchThrowableOfType(EtcdException.class, () -> once.put("a", "1"));
        assertThat(failed.outcome()).isEqualTo(Outcome.NOT_APPLIED);

        etcd.transport().onAny(etcd::answer);
        once.put("b", "1");
        assertThat(etcd.store().entries()).containsKey("b");
    }

    @Test
    void overlappingDeletions_withALostResponse_countEachKeyOnce() {
        List.of("a1", "a2", "b1", "c1").forEach(key -> kv.put(key, "1"));
        etcd.thenLoseResponse();

        Txn.Result result = once.commit(Txn.when()
                .then(
                        Delete.key("a1"),
                        Delete.prefix("a"),
                        Delete.range(new KeyRange(Bytes.utf8("a"), Bytes.utf8("b2")))
                                .returnPrevious()));

        assertThat(result.results())
                .map(deletion -> ((Delete.Result) deletion).deleted())
                .containsExactly(1L, 1L, 1L);
        assertThat(((Delete.Result) result.results().get(1)).previous()).isEmpty();
        assertThat(((Delete.Result) result.results().get(2)).previous())
                .map(KeyValue::key)
                .containsExactly("b1");
    }

    @Test
    void guardThatTheClientHasDeleted_isNotBlamedOnTheUser() {
        etcd.then(_ -> grpcError(8, FULL))
                .thenLoseResponse()
                .then(etcd::answer)
                .then(_ -> grpcError(11, "etcdserver: mvcc: required revision has been compacted"));

        assertThatThrownBy(() -> once.put("a", "1"))
                .hasMessageContainingAll("outcome UNKNOWN", "the client had to delete its guard", "lack of space")
                .hasMessageNotContaining("Do not delete");
    }

    @Test
    void fullDisk_writeIsRefusedAndNextOneWritten() {
        etcd.then(_ -> grpcError(8, FULL));
        RefusedException refused = catchThrowableOfType(RefusedException.class, () -> once.put("a", "1"));
        assertThat(refused.reason()).isEqualTo(Reason.OUT_OF_SPACE);
        assertThat(refused.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        once.put("b", "1");
        assertThat(etcd.store().entries()).containsKey("b").doesNotContainKey("a");
    }

    @Test // Before 3.4.20 and 3.5.7, etcd also rejects delete-only transactions when its database is full.
    void fullDiskThatRefusesDeletions_writeIsNotApplied() {
        etcd.transport()
                .onAny(request -> request.uri().getPath().endsWith("/Txn") ? grpcError(8, FULL) : etcd.answer(request));
        Kv hasty = client.withDeadline(Duration.ofSeconds(2)).kv().exactlyOnce();
        RefusedException refused = catchThrowableOfType(RefusedException.class, () -> hasty.put("a", "1"));
        assertThat(refused.reason()).isEqualTo(Reason.OUT_OF_SPACE);
        assertThat(refused.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 14})
    void keyWhoseLeaseMayBeGranted_isNotWritten(int code) {
        etcd.transport()
                .onAny(request -> request.uri().getPath().endsWith("/LeaseGrant")
                        ? grpcError(code, code == 8 ? FULL : "etcdserver: request timed out")
                        : etcd.answer(request));
        EtcdException failed = catchThrowableOfType(
                EtcdException.class, () -> once.put(Put.of("a", "1").withTtl(Duration.ofSeconds(60))));
        assertThat(failed.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(failed)
                .hasMessageContainingAll("because the lease grant failed", code == 8 ? "space exceeded" : "timed out")
                .hasMessageNotContaining("UNKNOWN");
    }

    @Test
    void settlingThatIsRefused_isRepeatedWithPauses() {
        AtomicInteger requests = new AtomicInteger();
        etcd.transport()
                .onAny(_ -> requests.getAndIncrement() == 0 ? reset() : grpcError(7, "etcdserver: permission denied"));
        Kv hasty = client.withDeadline(Duration.ofMillis(600)).kv().exactlyOnce();
        DeadlineExceededException unknown =
                catchThrowableOfType(DeadlineExceededException.class, () -> hasty.put("a", "1"));
        assertThat(elapsed()).hasMillis(600);
        assertThat(requests).hasValueLessThan(50);
        etcd.transport().onAny(etcd::answer);
        assertThat(join(unknown.wasApplied(), Duration.ofSeconds(2))).isFalse();
    }

    @Test
    void lateCopy_afterTheWriteHasFailed_changesNothing() {
        CompletableFuture<HttpRequest> late = new CompletableFuture<>();
        etcd.then(request -> {
                    late.complete(request);
                    return reset();
                })
                .then(_ -> grpcError(8, FULL));
        assertThatThrownBy(() -> once.put("a", "1")).isInstanceOf(RefusedException.class);
        etcd.answer(join(late));
        assertThat(kv.get("a")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUEST_LOST", "RESPONSE_LOST"})
    void silentCluster_outcomeIsKnownLater(Fault fault) {
        AtomicBoolean isSilent = new AtomicBoolean(true);
        fault.inject(etcd);
        etcd.transport().onAny(scripted(isSilent, fault == Fault.RESPONSE_LOST));
        Kv hasty = client.withDeadline(Duration.ofMillis(600)).kv().exactlyOnce();

        DeadlineExceededException unknown =
                catchThrowableOfType(DeadlineExceededException.class, () -> hasty.put("a", "1"));
        assertThat(unknown.outcome()).isEqualTo(Outcome.UNKNOWN);
        CompletableFuture<Boolean> wasApplied = unknown.wasApplied();
        settle();
        assertThat(wasApplied).isNotDone();
        assertThatThrownBy(() -> hasty.put("a", "2"))
                .isInstanceOfSatisfying(
                        DeadlineExceededException.class,
                        waited -> assertThat(waited.outcome()).isEqualTo(Outcome.NOT_APPLIED));

        isSilent.set(false);
        once.put("a", "3");
        assertThat(join(wasApplied, Duration.ofSeconds(1))).isEqualTo(fault == Fault.RESPONSE_LOST);
        assertThat(kv.get("a").orElseThrow().version()).isEqualTo(fault == Fault.RESPONSE_LOST ? 2 : 1);
    }

    @Test
    void silenceAfterConflict_outcomeIsKnownLater() {
        AtomicBoolean isSilent = new AtomicBoolean();
        etcd.transport().onAny(scripted(isSilent, false));
        Kv hasty = client.withDeadline(Duration.ofMillis(600)).kv().exactlyOnce();

        DeadlineExceededException unknown = catchThrowableOfType(
                DeadlineExceededException.class,
                () -> hasty.transact(tx -> {
                    boolean isRepeated = tx.get("before").orElseThrow().value().equals("changed");
                    kv.transact(rival -> rival.put("before", "changed"));
                    isSilent.set(isRepeated);
                    return tx.put("a", "1");
                }));
        assertThat(elapsed()).hasMillis(600);
        assertThat(unknown).hasMessageContaining("other clients changed keys");
        assertThat(unknown.outcome()).isEqualTo(Outcome.UNKNOWN);
        isSilent.set(false);
        assertThat(join(unknown.wasApplied(), Duration.ofSeconds(2))).isFalse();
    }

    /**
     * Returns a handler that ignores requests while {@code isSilent} is set. If {@code appliesFirst} is true, it still
     * applies the first request.
     */
    private Function<HttpRequest, ScriptedTransport.Reaction> scripted(AtomicBoolean isSilent, boolean appliesFirst) {
        AtomicBoolean isFirst = new AtomicBoolean(appliesFirst);
        return request -> {
            if (isFirst.getAndSet(false)) {
                etcd.answer(request);
            }
            return isSilent.get() ? silence() : etcd.answer(request);
        };
    }

    @Test
    void clusterThatIsDown_isReportedAtOnce() {
        etcd.transport().onAny(_ -> ScriptedTransport.refuse());
        assertTakes(
                0,
                () -> assertThatThrownBy(() -> once.put("a", "1"))
                        .isInstanceOfSatisfying(
                                ClusterException.class,
                                down -> assertThat(down.outcome()).isEqualTo(Outcome.NOT_APPLIED)));
        etcd.transport().onAny(etcd::answer);
    }

    @Test
    void missingRights_areExplainedWithTheCommand() {
        ScriptedEtcd secured = new ScriptedEtcd();
        try (EtcdClient other = secured.client()) {
            secured.then(secured::answer).then(_ -> grpcError(7, "etcdserver: permission denied"));
            assertThatThrownBy(() -> other.kv().exactlyOnce().put("a", "1"))
                    .hasMessageContaining("etcdctl role grant-permission --prefix ROLE readwrite pinwheel/");
        }
    }

    @Test
    void guardThatWasDeletedByHand_isReplaced() {
        assertThat(kv.delete(Delete.prefix("pinwheel/")).deleted()).isEqualTo(1);
        once.put("a", "1");
        assertThat(kv.get("a").orElseThrow().version()).isEqualTo(1);
    }

    @Test
    void readingOrDeletingEverything_leavesGuardsOut() {
        once.put("z", "1");
        assertThat(kv.scan(Get.range(KeyRange.all())).stream().map(KeyValue::key))
                .containsExactly("before", "z");
        assertThat(kv.scan(Get.prefix("pinwheel/")).stream()).hasSize(1);
        assertThat(once.delete(Delete.range(KeyRange.all())).deleted()).isEqualTo(2);
        assertThat(etcd.store().entries()).hasSize(1);
        assertThatThrownBy(() -> once.delete(Delete.prefix("pinwheel/"))).isInstanceOf(IllegalArgumentException.class);
    }

    /** Captures the next request without responding, so that the test can deliver it to etcd later. */
    private CompletableFuture<HttpRequest> nextIsLate() {
        CompletableFuture<HttpRequest> late = new CompletableFuture<>();
        etcd.then(request -> {
            late.complete(request);
            return silence();
        });
        return late;
    }

    @Test
    void cancelledWrite_isSettledBeforeTheNext() {
        CompletableFuture<HttpRequest> late = nextIsLate();
        CompletableFuture<Put.Result> first = client.async().kv().exactlyOnce().put("a", "1");
        HttpRequest sent = join(late);
        first.cancel(true);
        once.put("a", "2");
        etcd.answer(sent);
        assertThat(etcd.store().entries()).containsEntry("a", "2");
    }

    @Test // Dependent stages run inside cancel(), so the second write starts before cancel() returns.
    void writeStartedDuringCancellation_waitsForTheCancelledOne() {
        CompletableFuture<HttpRequest> late = nextIsLate();
        CompletableFuture<Put.Result> first = client.async().kv().exactlyOnce().put("a", "1");
        HttpRequest sent = join(late);
        CompletableFuture<?> stage = first.handle((_, _) -> {
            once.put("a", "2");
            return etcd.answer(sent);
        });
        first.cancel(true);
        join(stage);
        assertThat(etcd.store().entries()).containsEntry("a", "2");
    }
}
