package dev.pinwheel.etcd.internal.v3.once;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.grpcError;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silence;
import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.client.HeldRequests;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.VirtualTime;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests calls that send several requests. The reported outcome must account for all of them (E5, K3). */
class MultiRequestOutcomeTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final HeldRequests network = new HeldRequests(etcd.transport());
    private final EtcdClient client =
            etcd.builder().transport(network).responseTimeout(SOON).build();
    private final Kv kv = client.kv();

    @AfterEach
    void close() {
        network.release();
        client.close();
    }

    private static List<Put> puts(int count) {
        return IntStream.range(0, count).mapToObj(i -> Put.of("k" + i, "1")).toList();
    }

    private long sent(String method) {
        return etcd.transport().sent().stream()
                .filter(request -> request.uri().getPath().endsWith(method))
                .count();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void putAll_refusedBatch_isNotAppliedOnlyIfFirst(int batchesBefore) {
        IntStream.range(0, batchesBefore).forEach(_ -> etcd.then(etcd::answer));
        etcd.then(_ -> grpcError(7, "etcdserver: permission denied"));
        RefusedException refused = catchThrowableOfType(RefusedException.class, () -> kv.putAll(puts(300)));
        assertThat(refused.reason()).isEqualTo(Reason.PERMISSION_DENIED);
        assertThat(refused.outcome()).isEqualTo(batchesBefore == 0 ? Outcome.NOT_APPLIED : Outcome.UNKNOWN);
        assertThat(refused).hasMessageContaining(batchesBefore == 0 ? "denied" : "first 127 puts were written");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void putAll_endedBetweenBatches_isUnknown(boolean isClosed) {
        Iterable<Put> puts = () -> IntStream.range(0, 300)
                .mapToObj(i -> {
                    if (i == 200 && isClosed) {
                        client.close();
                    } else if (i == 200) {
                        throw new RefusedException(Reason.COMPACTED, "as a scan does");
                    }
                    return Put.of("k" + i, "1");
                })
                .iterator();
        assertThatThrownBy(() -> kv.putAll(puts))
                .isInstanceOf(isClosed ? CallCancelledException.class : RefusedException.class)
                .satisfies(failure ->
                        assertThat(((EtcdException) failure).outcome()).isEqualTo(Outcome.UNKNOWN));
    }

    @Test // F11
    void putAll_withTtls_grantsAllLeasesAtOnce() {
        network.hold("LeaseGrant");
        List<Put> timed = puts(127).stream().map(put -> put.withTtl(SOON)).toList();
        CompletableFuture<Void> call = CompletableFuture.runAsync(() -> kv.putAll(timed), VirtualTime::start);
        await().untilAsserted(() -> assertThat(network.count()).isEqualTo(127));
        network.release();
        join(call, SOON);
        assertThat(kv.get("k0").orElseThrow().leaseId())
                .isNotIn(0L, kv.get("k1").orElseThrow().leaseId());
    }

    @ParameterizedTest
    @CsvSource({
        "8, mvcc: database space exceeded, false",
        "14, request timed out, false",
        "8, mvcc: database space exceeded, true"
    })
    void putAll_failureOfALaterBatch_keepsItsReason(int code, String reason, boolean isOfGrant) {
        List<Put> puts = new ArrayList<>(puts(127));
        puts.add(isOfGrant ? Put.of("last", "1").withTtl(SOON) : Put.of("last", "1"));
        etcd.then(etcd::answer).then(_ -> grpcError(code, "etcdserver: " + reason));

        assertThatThrownBy(() -> kv.putAll(puts)).hasMessageContainingAll("first 127 puts were written", reason);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void burstOfPutsWithTtl_writesDoNotWaitForAllGrants(boolean isOnce) {
        try (EtcdClient direct = etcd.builder()
                .transport(network)
                .callbackExecutor(Runnable::run)
                .build()) {
            AsyncKv async =
                    isOnce ? direct.async().kv().exactlyOnce() : direct.async().kv();
            network.hold("LeaseGrant");
            List<CompletableFuture<Put.Result>> burst =
                    puts(1000).stream().map(put -> async.put(put.withTtl(SOON))).toList();
            network.release();
            burst.forEach(put -> join(put, SOON));
        }

        int unusedLeases = 0;
        for (HttpRequest request : etcd.transport().sent()) {
            unusedLeases += request.uri().getPath().endsWith("/LeaseGrant") ? 1 : -1;
            assertThat(unusedLeases).isLessThan(500);
        }
    }

    @Test
    @SuppressWarnings("JUnitMethodInvoked") // Repeats another test once the grants have timed out.
    void grantsThatEndWhileTheyWait_leaveRoomForOthers() {
        AsyncKv hasty = client.withDeadline(Duration.ofSeconds(1)).async().kv();
        network.hold("LeaseGrant");
        List<CompletableFuture<Put.Result>> running = puts(128).stream()
                .map(put -> client.async().kv().put(put.withTtl(SOON)))
                .toList();
        puts(200).forEach(put -> hasty.put(put.withTtl(SOON)).cancel(true));

        assertThatThrownBy(() -> client.withDeadline(Duration.ofSeconds(1))
                        .kv()
                        .put(Put.of("a", "1").withTtl(SOON)))
                .isInstanceOfSatisfying(
                        DeadlineExceededException.class,
                        late -> assertThat(late.outcome()).isEqualTo(Outcome.NOT_APPLIED))
                .hasMessageContaining("earlier lease grants");

        network.release();
        running.forEach(put -> join(put, SOON));
        putAll_withTtls_grantsAllLeasesAtOnce();
    }

    @ParameterizedTest // K8
    @ValueSource(strings = {"/LeaseGrant", "/Put"})
    void joinedPutWithTtl_withoutAResponse_usesItsWholeDeadline(String method) {
        etcd.transport().onAny(request -> request.uri().getPath().endsWith(method) ? silence() : etcd.answer(request));
        Kv joined = client.withDeadline(Duration.ofSeconds(5)).kv().joined();

        assertThatThrownBy(() -> joined.put(Put.of("a", "1").withTtl(SOON)))
                .isInstanceOf(DeadlineExceededException.class)
                .hasMessageContaining(method.equals("/Put") ? "outcome UNKNOWN" : "because the lease grant failed");
        assertThat(VirtualTime.elapsed()).hasSeconds(5);
    }

    @Test
    void putAll_withRefusedLease_revokesTheGrantedOne() {
        etcd.then(etcd::answer).then(_ -> grpcError(8, "etcdserver: mvcc: database space exceeded"));
        List<Put> timed = puts(3).stream().map(put -> put.withTtl(SOON)).toList();
        assertThat(catchThrowableOfType(RefusedException.class, () -> kv.putAll(timed))
                        .outcome())
                .isEqualTo(Outcome.NOT_APPLIED);
        await().until(() -> sent("LeaseRevoke") >= 1);
        assertThat(etcd.store().entries()).isEmpty();
    }

    @Test // K3.5
    void putIfAbsent_withoutAResponse_keepsItsLease() {
        etcd.then(etcd::answer).thenLoseResponse();

        EtcdException failure = catchThrowableOfType(
                EtcdException.class, () -> kv.putIfAbsent(Put.of("a", "1").withTtl(SOON)));

        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(kv.get("a")).isPresent();
        assertThat(sent("Txn")).isOne();
        assertThat(sent("LeaseRevoke")).isZero();
    }

    @Test
    void putIfAbsent_completedByTheApplication_keepsItsLease() {
        etcd.then(etcd::answer).then(request -> {
            etcd.answer(request);
            return silence();
        });
        CompletableFuture<Boolean> wrote =
                client.async().kv().putIfAbsent(Put.of("a", "1").withTtl(SOON));
        await().until(() -> sent("Txn") == 1);
        wrote.complete(false);
        assertThat(kv.get("a")).isPresent();

        assertThat(sent("LeaseRevoke")).isZero();
    }

    @Test
    void transact_otherKeyChangedAndResponseLost_runsAgain() {
        kv.put("total", "0");
        kv.put("price", "1");
        Iterator<Boolean> isFirst = List.of(true, false).iterator();
        client.withDeadline(Duration.ofSeconds(5)).kv().transact(tx -> {
            tx.get("total");
            String price = tx.get("price").orElseThrow().value();
            if (isFirst.next()) {
                kv.transact(rival -> rival.put("price", "2"));
                etcd.thenLoseResponse();
            }
            return tx.put("total", price);
        });
        assertThat(etcd.store().entries()).containsEntry("total", "2");
        assertThat(sent("Range")).isLessThan(8);
    }

    @Test
    void transact_thatDeletesMissingKey_isNotRepeated() {
        etcd.then(etcd::answer).thenLoseResponse();
        EtcdException failure = catchThrowableOfType(
                EtcdException.class,
                () -> kv.transact(tx -> tx.get("a").isEmpty() ? tx.delete("a").put("b", "1") : tx));
        assertThat(kv.get("b").orElseThrow().version()).isEqualTo(1);
        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void transact_bodyThrowsCheckedException_writesNothing() {
        IOException checked = new IOException("as Kotlin throws it");
        Iterator<Boolean> isFirst = List.of(true, false).iterator();
        assertThatThrownBy(() -> kv.transact(tx -> {
                    tx.get("a");
                    tx.put(Put.of("b", "1"));
                    return isFirst.next()
                            ? kv.transact(rival -> rival.put("a", "conflict"))
                            : MultiRequestOutcomeTest.<RuntimeException>raise(checked);
                }))
                .isSameAs(checked);
        assertThat(etcd.store().entries()).isEqualTo(Map.of("a", "conflict"));
    }

    @SuppressWarnings({"unchecked", "DoNotCallSuggester"}) // Hides a checked exception from the compiler.
    static <E extends Throwable> Object raise(Throwable thrown) throws E {
        throw (E) thrown;
    }
}
