package dev.pinwheel.etcd.internal.v3.once;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.grpcError;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silence;
import static dev.pinwheel.etcd.internal.client.VirtualTime.awaitJdkTimeouts;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.client.HeldRequests;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the ordering of exactly-once writes that have to wait for each other (K7). */
class WriteOrderTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final HeldRequests network = new HeldRequests(etcd.transport());
    private final EtcdClient client =
            etcd.builder().transport(network).responseTimeout(SOON).build();
    private final AsyncKv joined = client.async().kv().exactlyOnce().joined();

    @BeforeEach
    void makeGuard() {
        client.kv().exactlyOnce().put("before", "1");
    }

    @AfterEach
    void close() {
        network.release();
        client.close();
    }

    private CompletableFuture<HttpRequest> nextIsLate() {
        CompletableFuture<HttpRequest> late = new CompletableFuture<>();
        etcd.then(request -> {
            late.complete(request);
            return silence();
        });
        return late;
    }

    private static void assertInOrder(List<CompletableFuture<Put.Result>> puts) {
        assertThat(puts.stream().map(put -> join(put).header().revision()).toList())
                .isSorted();
    }

    @Test
    void joinedPuts_afterUnsettledWrite_keepTheirOrder() {
        CompletableFuture<HttpRequest> late = nextIsLate();
        CompletableFuture<Put.Result> other = joined.put("other", "1");
        join(late);
        network.hold("Txn");
        other.cancel(true);
        var puts = IntStream.range(0, 5).mapToObj(i -> joined.put("a", "" + i)).toList();
        network.release();
        assertInOrder(puts);
    }

    @Test
    void joinedPut_withTtl_isOvertakenOnlyByOtherKeys() {
        network.hold("LeaseGrant");
        var puts = List.of(joined.put(Put.of("a", "1").withTtl(SOON)), joined.put("a", "2"));
        join(joined.put("b", "1"), SOON);
        network.release();
        assertInOrder(puts);
    }

    @Test
    void joinedPut_withRefusedLease_letsTheNextPass() {
        network.hold("LeaseGrant");
        etcd.then(_ -> grpcError(7, "etcdserver: permission denied"));
        CompletableFuture<Put.Result> timed = joined.put(Put.of("a", "1").withTtl(SOON));
        CompletableFuture<Put.Result> next = joined.put("a", "2");
        network.release();
        assertThatThrownBy(() -> join(timed)).hasCauseInstanceOf(RefusedException.class);
        join(next, SOON);
    }

    @Test
    void joinedPut_returningPrevious_keepsItsPlace() {
        network.hold("Txn");
        var puts = List.of(
                joined.put("a", "1"),
                joined.put("a", "2"),
                joined.put(Put.of("a", "3").returnPrevious()));
        network.release();
        assertInOrder(puts);
        assertThat(join(puts.get(2)).previous().orElseThrow().value()).isEqualTo("2");
    }

    @ParameterizedTest // TC6
    @CsvSource({"orTimeout, false", "orTimeout, true", "completeOnTimeout, false", "derived, true"})
    void cancellationOfFuture_givesTheWriteUp(String end, boolean isJoined) {
        AsyncKv once = isJoined ? joined : client.async().kv().exactlyOnce();
        CompletableFuture<HttpRequest> late = nextIsLate();
        CompletableFuture<Put.Result> old = once.put("a", "old");
        HttpRequest sent = join(late);
        CompletableFuture<?> ended = switch (end) {
            case "orTimeout" -> old.orTimeout(1, TimeUnit.MILLISECONDS);
            case "completeOnTimeout" -> old.completeOnTimeout(null, 1, TimeUnit.MILLISECONDS);
            default -> old.thenApply(Put.Result::header).orTimeout(1, TimeUnit.MILLISECONDS);
        };
        awaitJdkTimeouts();
        join(ended.handle((_, _) -> true));
        join(once.put("a", "new"));
        etcd.answer(sent);
        assertThat(etcd.store().entries()).containsEntry("a", "new");
    }

    @Test
    void wasApplied_afterAnEarlierFutureIsCancelled_stillCompletes() {
        etcd.transport().onAny(_ -> silence());
        Kv hasty = client.withDeadline(Duration.ofSeconds(1)).kv().exactlyOnce();
        EtcdException unknown = catchThrowableOfType(EtcdException.class, () -> hasty.put("a", "1"));
        unknown.wasApplied().cancel(true);
        etcd.transport().onAny(etcd::answer);
        assertThat(join(unknown.wasApplied(), SOON)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void backlogWhoseTimeIsUp_endsWithTrueOutcomes(boolean isJoined) {
        etcd.transport().onAny(_ -> silence());
        AsyncKv hasty = client.withDeadline(Duration.ofMillis(1500)).async().kv();
        AsyncKv once = isJoined ? hasty.exactlyOnce().joined() : hasty.exactlyOnce();
        List<CompletableFuture<Throwable>> ends = IntStream.range(0, 5000)
                .mapToObj(i -> once.put("k" + i, "1").handle((_, failure) -> failure))
                .toList();
        join(CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new)), SOON);
        etcd.transport().onAny(etcd::answer);
        for (CompletableFuture<Throwable> end : ends) {
            assertThat(join(end))
                    .isInstanceOfSatisfying(
                            EtcdException.class,
                            failure ->
                                    assertThat(join(failure.wasApplied(), SOON)).isFalse());
        }
        join(joined.put("later", "1"), SOON);
    }
}
