package dev.pinwheel.etcd.internal.v3.kv;

import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinTask;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests which calls to {@link Kv} are rejected inside the function of a transaction (K3.14). */
class TransactionScopeTest {
    private static final String SECRET = "secret value";
    private static final ScopedValue<Kv> SETTINGS_SOURCE = ScopedValue.newInstance();

    private final ScriptedEtcd etcd = new ScriptedEtcd();

    @AutoClose
    private final EtcdClient client = etcd.client();

    private final Kv kv = client.kv();
    private final long revision = kv.put("a", "1").header().revision();

    /** Reads a key when the class is first used. */
    private static final class Settings {
        static final Optional<KeyValue> ENTRY = SETTINGS_SOURCE.get().get("a");
    }

    static Stream<Named<Function<Kv, Object>>> unprotectedCalls() {
        KeyValue read = KeyValue.of("a", "1");
        return Stream.of(
                Named.of("get", kv -> kv.get("a")),
                Named.of("scan", kv -> kv.scan(Get.prefix("a"))),
                Named.of("children", kv -> kv.children("a/")),
                Named.of("put", kv -> kv.put("a", SECRET)),
                Named.of("putAll", kv -> {
                    kv.putAll(List.of(Put.of("a", SECRET)));
                    return true;
                }),
                Named.of("putIfAbsent", kv -> kv.putIfAbsent("b", SECRET)),
                Named.of("putIfUnchanged", kv -> kv.putIfUnchanged(read, SECRET)),
                Named.of("delete", kv -> kv.delete("a")),
                Named.of("deleteIfUnchanged", kv -> kv.deleteIfUnchanged(read)),
                Named.of("commit of a put", kv -> kv.commit(Txn.when().then(Put.of("a", SECRET)))),
                Named.of("commit of a get", kv -> kv.commit(Txn.when().then(Get.key("a")))),
                Named.of(
                        "commit of a condition",
                        kv -> kv.commit(Txn.when(Condition.valueIs("a", SECRET)).then())));
    }

    @ParameterizedTest
    @MethodSource("unprotectedCalls")
    void call_onAnyViewOfTheClient_isRejectedAndWritesNothing(Function<Kv, Object> call) {
        Kv view = client.withDeadline(Duration.ofSeconds(1)).kv().exactlyOnce().joined();
        for (Kv inner : List.of(kv, view)) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> kv.transact(tx -> tx.put("b", "after " + call.apply(inner))))
                    .withMessageContaining("Use tx")
                    .withMessageNotContaining(SECRET);
        }

        assertThat(etcd.store().entries()).isEqualTo(Map.of("a", "1"));
        assertThat(kv.get("a")).as("a read after the transaction").isPresent();
    }

    @Test
    void readOfOldData_isAllowed() {
        for (Get get : List.of(Get.key("a").serializable(), Get.key("a").atRevision(revision))) {
            assertThat(inTransaction(() -> kv.get(get).entries())).hasSize(1);
            assertThat(inTransaction(() -> kv.scan(get).stream().toList())).hasSize(1);
            assertThat(inTransaction(
                            () -> kv.commit(Txn.when().then(get)).get(0).entries()))
                    .hasSize(1);
        }
    }

    @Test
    void asynchronousCall_isAllowed() {
        assertThat(inTransaction(() -> join(client.async().kv().get("a")))).isPresent();
    }

    @Test
    void nestedTransaction_isAllowedAndKeepsTheOuterScope() {
        assertThatIllegalStateException()
                .isThrownBy(() -> inTransaction(() -> {
                    kv.transact(nested -> nested.put("b", "1"));
                    return kv.get("a");
                }));

        assertThat(etcd.store().entries()).containsKey("b");
    }

    @Test
    void otherClient_isAllowed_butItsTransactionDoesNotHideTheOuterOne() {
        try (EtcdClient other = etcd.client()) {
            assertThat(inTransaction(() -> other.kv().get("a"))).isPresent();
            assertThatIllegalStateException()
                    .isThrownBy(() -> inTransaction(() -> other.kv().transact(_ -> kv.get("a"))));
        }
    }

    @Test
    void poolTaskThatBorrowsTheThread_isAllowed() {
        assertThat(inTransaction(() -> inPoolTask(() -> kv.get("a")))).isPresent();
    }

    @Test
    void transactionInsideAPoolTask_stillRejectsCalls() {
        assertThatIllegalStateException().isThrownBy(() -> inPoolTask(() -> inTransaction(() -> kv.get("a"))));
    }

    @Test
    void dependentStageThatBorrowsTheThread_isAllowed() {
        CompletableFuture<String> shared = new CompletableFuture<>();
        CompletableFuture<Optional<KeyValue>> unrelated = shared.thenApply(kv::get);

        assertThat(inTransaction(() -> shared.complete("a"))).isTrue();

        assertThat(unrelated.join()).isPresent();
    }

    @Test
    void subtaskThatInheritsScopedValues_isAllowed() {
        Callable<String> putNothing = () -> {
            kv.putAll(List.of()); // Sends no request, because the subtask's thread is not in virtual time.
            return "allowed";
        };

        assertThat(inTransaction(() -> inSubtask(putNothing))).isEqualTo("allowed");
    }

    @Test
    void classInitializer_isAllowed() {
        assertThat(ScopedValue.where(SETTINGS_SOURCE, kv).call(() -> inTransaction(() -> Settings.ENTRY)))
                .isPresent();
    }

    private <T> T inTransaction(Supplier<T> code) {
        return kv.transact(_ -> code.get());
    }

    /** Runs a task on this thread, as a pool's thread does while it waits for another task. */
    private static <T> T inPoolTask(Supplier<T> code) {
        Callable<T> task = code::get;
        return ForkJoinTask.adapt(task).invoke();
    }

    /** Forks a subtask of a {@code StructuredTaskScope}. Uses reflection, because that is a preview API. */
    private static Object inSubtask(Callable<?> task) {
        try {
            Class<?> type = Class.forName("java.util.concurrent.StructuredTaskScope");
            try (AutoCloseable scope = (AutoCloseable) type.getMethod("open").invoke(null)) {
                Object subtask = type.getMethod("fork", Callable.class).invoke(scope, task);
                type.getMethod("join").invoke(scope);
                return ((Supplier<?>) subtask).get();
            }
        } catch (Exception failure) {
            throw new AssertionError(failure);
        }
    }
}
