package dev.pinwheel.etcd.internal.engine;

import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static dev.pinwheel.etcd.internal.client.VirtualTime.awaitJdkTimeouts;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static dev.pinwheel.etcd.internal.client.VirtualTime.threadsNamed;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.client.ScriptedClients;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Put;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that completing a call's future early, in any way, cancels the call. This includes derived futures (TC6). */
@SuppressWarnings("FutureReturnValueIgnored") // These tests check side effects rather than results.
class CancellationTest {
    private static final Duration SOON = Duration.ofSeconds(10);
    private static final String PUT = "/etcdserverpb.KV/Put";

    private final ScriptedEtcd etcd = new ScriptedEtcd();

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    enum End {
        CANCEL(future -> future.cancel(false)),
        COMPLETE(future -> future.complete("mine")),
        COMPLETE_EXCEPTIONALLY(future -> future.completeExceptionally(new IllegalStateException("mine"))),
        COMPLETE_ASYNC(future -> future.completeAsync(() -> "mine", Runnable::run)),
        OR_TIMEOUT(future -> future.orTimeout(1, MILLISECONDS)),
        COMPLETE_ON_TIMEOUT(future -> future.completeOnTimeout("mine", 1, MILLISECONDS)),
        OBTRUDE_VALUE(future -> future.obtrudeValue("mine")),
        OBTRUDE_EXCEPTION(future -> future.obtrudeException(new IllegalStateException("mine")));

        private final Consumer<CompletableFuture<Object>> action;

        End(Consumer<CompletableFuture<Object>> action) {
            this.action = action;
        }

        @SuppressWarnings("unchecked") // The value is never read, so its type does not matter.
        void of(CompletableFuture<?> future) {
            action.accept((CompletableFuture<Object>) future);
            if (this == OR_TIMEOUT || this == COMPLETE_ON_TIMEOUT) {
                awaitJdkTimeouts();
            }
        }
    }

    static Stream<Arguments> ends() {
        return Stream.of(End.values()).flatMap(end -> Stream.of(Arguments.of(end, false), Arguments.of(end, true)));
    }

    @ParameterizedTest
    @MethodSource("ends")
    void cancellation_abortsTheExchange(End end, boolean isObserved) {
        List<Function<EtcdClient, CompletableFuture<?>>> calls = List.of(
                client -> client.async().kv().put("a", "1"),
                client -> client.async().kv().put(Put.of("a", "1").withTtl(Duration.ofMinutes(1))),
                client -> client.async().call(blocking -> blocking.kv().put("a", "1")));
        etcd.transport().onPath("a", PUT, ScriptedTransport.silence());
        try (EtcdClient client = client(isObserved)) {
            for (Function<EtcdClient, CompletableFuture<?>> call : calls) {
                assertAborts(end, () -> call.apply(client));
                assertAborts(
                        end, () -> call.apply(client).thenApply(String::valueOf).thenRun(() -> {}));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("ends")
    void cancellationOfACopy_leavesTheCallRunning(End end, boolean isObserved) {
        etcd.transport().onPath("a", PUT, ScriptedTransport.silence());
        try (EtcdClient client = client(isObserved)) {
            CompletableFuture<?> put = client.async().kv().put("a", "1");
            await().until(() -> etcd.transport().count("a", PUT) == 1);

            end.of(put.copy());
            end.of(put.copy().thenApply(String::valueOf));
            end.of(put.thenApply(String::valueOf).copy());
            end.of(put.copy().thenCompose(CompletableFuture::completedFuture));

            assertThat(put).isNotDone();
            assertThat(etcd.transport().aborted()).isZero();
            CompletableFuture<?> copy = put.copy();
            put.cancel(false);
            assertThat(copy).isCompletedExceptionally();
            assertThat(etcd.transport().aborted()).isOne();
        }
    }

    @ParameterizedTest
    @MethodSource("ends")
    void cancellationOfAComposition_abortsItsSecondCall(End end, boolean isObserved) {
        try (EtcdClient client = client(isObserved)) {
            etcd.then(etcd::answer).then(_ -> ScriptedTransport.silence());
            CompletableFuture<?> both = client.async()
                    .kv()
                    .get("a")
                    .thenCompose(_ -> client.async().kv().put("a", "1"))
                    .thenApply(String::valueOf);
            await().until(() -> etcd.transport().sent().size() == 2);

            end.of(both);

            await().until(() -> etcd.transport().aborted() == 1);
        }
    }

    @Test
    void longComposition_endsWithoutOverflowingTheStack() {
        etcd.then(_ -> ScriptedTransport.silence());
        try (EtcdClient client = etcd.client()) {
            CompletableFuture<?> last = client.async().kv().get("a");
            for (int i = 0; i < 50_000; i++) {
                last = last.thenCompose(CompletableFuture::completedFuture);
            }

            assertThat(last.cancel(false)).isTrue();
            assertThat(etcd.transport().aborted()).isOne();
        }
    }

    @Test
    void stageAfterACancellation_findsTheCallAborted() {
        etcd.then(_ -> ScriptedTransport.silence());
        try (EtcdClient client = etcd.client()) {
            CompletableFuture<?> put = client.async().kv().put("a", "1");
            CompletableFuture<Integer> aborted =
                    put.handle((_, _) -> etcd.transport().aborted());

            put.cancel(false);

            assertThat(aborted).isCompletedWithValue(1);
        }
    }

    @Test
    void derivedFutureEndsBeforeTheLeaseIsDelivered_revokesIt() {
        Queue<Runnable> held = new ConcurrentLinkedQueue<>();
        try (EtcdClient client = etcd.builder().callbackExecutor(held::add).build()) {
            CompletableFuture<?> used =
                    client.async().leases().grant(Duration.ofMinutes(1)).thenAccept(lease -> lease.close());
            await().until(() -> !held.isEmpty());

            End.COMPLETE_EXCEPTIONALLY.of(used);
            held.forEach(Runnable::run);

            await().until(() -> etcd.transport().count("a", "/etcdserverpb.Lease/LeaseRevoke") == 1);
        }
    }

    @Test // E13
    void stagesOfCall_runOnTheCallbackExecutor() {
        Executor mine = threadsNamed("mine");
        CompletableFuture<String> isAttached = new CompletableFuture<>();
        CompletableFuture<String> thread = new CompletableFuture<>();
        try (EtcdClient client = etcd.builder().callbackExecutor(mine).build()) {
            client.async()
                    .call(_ -> join(isAttached))
                    .thenRun(() -> thread.complete(Thread.currentThread().getName()));
            isAttached.complete("yes");

            assertThat(join(thread, SOON)).isEqualTo("mine");
        }
    }

    private EtcdClient client(boolean isObserved) {
        EtcdClient.Builder builder =
                etcd.builder().responseTimeout(ScriptedClients.LONG).deadline(Duration.ofMinutes(5));
        return (isObserved ? builder.observer(_ -> _ -> {}) : builder).build();
    }

    private void assertAborts(End end, Supplier<CompletableFuture<?>> call) {
        int before = etcd.transport().aborted();
        long sent = etcd.transport().count("a", PUT);
        CompletableFuture<?> future = call.get();
        await().until(() -> etcd.transport().count("a", PUT) == sent + 1);

        end.of(future);

        await().until(() -> etcd.transport().aborted() == before + 1 && future.isDone());
    }
}
