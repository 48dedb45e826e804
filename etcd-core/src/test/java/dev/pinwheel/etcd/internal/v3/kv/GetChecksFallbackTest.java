package dev.pinwheel.etcd.internal.v3.kv;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.grpcError;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silence;
import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.internal.client.VirtualTime;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the transaction that is sent again without its checks, because they made it too large for etcd (K3.10). */
class GetChecksFallbackTest {
    private static final Txn TXN = Txn.when().then(Put.of("a", "1"), Get.prefix("b/"));
    private static final Reaction TOO_LARGE = grpcError(3, "etcdserver: too many operations in txn request");
    private static final Reaction LATE_TOO_LARGE = new Reaction.Late(Duration.ofMillis(600), TOO_LARGE);

    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final EtcdClient client = etcd.builder().maxConcurrentCalls(1).build();
    private final Kv kv = client.kv();

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void checksFit_sendsOneRequestAndReturnsOnlyTheCallersResults() {
        assertThat(kv.commit(TXN).results()).hasSize(2);
        assertThat(etcd.transport().sent()).hasSize(1);
    }

    @Test
    void checksDoNotFit_sendsASmallerRequestToTheSameMember() {
        etcd.then(request -> TOO_LARGE);

        assertThat(kv.commit(TXN).results()).hasSize(2);

        List<HttpRequest> sent = etcd.transport().sent();
        assertThat(etcd.transport().hosts()).containsExactly("a", "a");
        assertThat(messageSize(sent.get(1))).isLessThan(messageSize(sent.get(0)));
    }

    @Test
    void bothFormsExceedTheGrpcLimit_isNotApplied() {
        etcd.then(GetChecksFallbackTest::overGrpcLimit).then(GetChecksFallbackTest::overGrpcLimit);

        assertFails(() -> kv.commit(TXN), RefusedException.class, Outcome.NOT_APPLIED);
        assertThat(etcd.transport().sent()).hasSize(2);
    }

    @Test
    void responseTooLargeForAProxy_isNotSentAgain() {
        etcd.then(request -> grpcError(8, "grpc: received message larger than max (5000000 vs. 4194304)"));

        assertFails(() -> kv.commit(TXN), RefusedException.class, Outcome.UNKNOWN);
        assertThat(etcd.transport().sent()).hasSize(1);
    }

    @Test
    void checksExceedTheSendLimitOfGrpcProxy_sendsTheFallback() {
        etcd.then(request -> overSendLimit(messageSize(request)));

        assertThat(kv.commit(TXN).results()).hasSize(2);
        assertThat(etcd.transport().hosts()).containsExactly("a", "a");
    }

    @Test
    void responseExceedsASendLimit_isNotSentAgain() {
        etcd.then(request -> overSendLimit(5_000_000));

        assertFails(() -> kv.commit(TXN), ClusterException.class, Outcome.UNKNOWN);
        assertThat(etcd.transport().sent()).hasSize(1);
    }

    @Test
    void onePermit_laterWriteDoesNotOvertakeTheFallback() {
        etcd.then(request -> LATE_TOO_LARGE);

        CompletableFuture<?> first = client.async().kv().commit(TXN);
        CompletableFuture<?> second = client.async().kv().put("a", "2");
        join(first);
        join(second);

        assertThat(etcd.store().entries()).containsEntry("a", "2");
    }

    @Test
    void deadline_coversBothRequests() {
        etcd.then(request -> LATE_TOO_LARGE).then(request -> silence());
        Kv limited = client.withDeadline(Duration.ofSeconds(1)).kv();

        assertTakes(
                1000, () -> assertFails(() -> limited.commit(TXN), DeadlineExceededException.class, Outcome.UNKNOWN));
    }

    @Test
    void cancelledBeforeTheRejection_sendsNoFallback() {
        etcd.then(request -> LATE_TOO_LARGE);
        CompletableFuture<?> commit = client.async().kv().commit(TXN);
        etcd.transport().settle();

        commit.cancel(true);
        VirtualTime.pass(Duration.ofSeconds(1));

        assertThat(etcd.transport().sent()).hasSize(1);
    }

    @Test
    void derivedFutureCancelledDuringTheFallback_abortsItAndReportsTheOutcome() {
        etcd.then(request -> TOO_LARGE).then(request -> silence());
        CompletableFuture<Txn.Result> commit = client.async().kv().commit(TXN);
        assertThat(etcd.transport().sent()).hasSize(2);

        commit.thenApply(Txn.Result::succeeded).cancel(true);

        Throwable failure = join(commit.handle((result, thrown) -> thrown));
        assertThat(failure)
                .isInstanceOfSatisfying(
                        CallCancelledException.class,
                        cancelled -> assertThat(cancelled.outcome()).isEqualTo(Outcome.UNKNOWN));
        assertThat(etcd.transport().aborted()).isEqualTo(1);
    }

    @Test
    void lostResponse_ofPlainWrite_isUnknownAndNotRepeated() {
        etcd.then(request -> TOO_LARGE).thenLoseResponse();

        assertFails(() -> kv.commit(TXN), ClusterException.class, Outcome.UNKNOWN);
        assertThat(etcd.transport().sent()).hasSize(2);
    }

    @Test
    void lostResponse_ofExactlyOnceWrite_isAppliedOnce() {
        kv.exactlyOnce().put("b/1", "creates the guard");
        etcd.then(request -> TOO_LARGE).thenLoseResponse();

        Txn.Result result = kv.exactlyOnce().commit(TXN);

        assertThat(result.results()).hasSize(2);
        assertThat(result.get(1).entries()).hasSize(1);
        assertThat(kv.get("a").orElseThrow().version()).isEqualTo(1);
    }

    private static Reaction overGrpcLimit(HttpRequest request) {
        return grpcError(8, "grpc: received message larger than max (" + messageSize(request) + " vs. 10)");
    }

    private static Reaction overSendLimit(int size) {
        return grpcError(8, "trying to send message larger than max (" + size + " vs. 10)");
    }

    /** Returns the size without gRPC's length prefix. */
    private static int messageSize(HttpRequest request) {
        return request.body().orElseThrow().length - 5;
    }

    private static void assertFails(ThrowingCallable call, Class<? extends EtcdException> type, Outcome outcome) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        type, failure -> assertThat(failure.outcome()).isEqualTo(outcome));
    }
}
