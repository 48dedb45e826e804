package dev.pinwheel.etcd.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MistakesTest extends WithCluster {

    @Test
    void wrongArguments_failAtOnce_withTheRemedy() {
        Map<String, Supplier<?>> mistakes = Map.of(
                "lock name must not be empty", () -> recipes.reentrantLock(""),
                "read-write lock name must not be empty", () -> recipes.readWriteLock(""),
                "semaphore name must not be empty", () -> recipes.semaphore("", 1),
                "shards name must not be empty", () -> recipes.shards("", 1, _ -> {}),
                "sequence name must not be empty", () -> recipes.sequence("", 1),
                "permits must be between 1 and 1024: 0", () -> recipes.semaphore("a", 0),
                "count must be between 1 and 1024: 1025", () -> recipes.shards("a", 1025, _ -> {}),
                "blockSize must be positive: 0. Set", () -> recipes.sequence("a", 0),
                "ttl must be positive and at most 9000000000 s: PT0S", () -> recipes.withTtl(Duration.ZERO),
                "atMost must not be negative: PT-1S. Use",
                        () -> recipes.semaphore("a", 1).tryAcquire(Duration.ofSeconds(-1)));

        mistakes.forEach((message, call) ->
                assertThatIllegalArgumentException().isThrownBy(call::get).withMessageStartingWith(message));
    }

    @Test
    void dataBelowTheName_isRefused_andNothingRemains() {
        etcd.kv().put("a/held/notes", "data");
        List<Supplier<?>> calls = List.of(
                recipes.readWriteLock("a")::acquireRead,
                recipes.readWriteLock("a")::acquireWrite,
                () -> recipes.semaphore("a", 1).tryAcquire(Duration.ZERO),
                () -> recipes.shards("a", 1, _ -> {}));

        assertThat(calls)
                .allSatisfy(call -> assertThatThrownBy(call::get)
                        .isInstanceOf(RefusedException.class)
                        .hasMessageContainingAll("\"a/held/notes\"", "Use a different name"));
        assertThat(entries("a/")).hasSize(1);
    }

    @Test
    void nameOfAnotherRecipe_isRefused() {
        try (Permit permit = recipes.semaphore("a", 1).acquire()) {
            assertThatThrownBy(recipes.readWriteLock("a")::acquireWrite)
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("a/held/" + permit.number());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"secret", "0", "9223372036854775800"})
    void sequence_withoutAUsableNumber_isRefused(String value) {
        etcd.kv().put("a", value);

        assertThatThrownBy(recipes.sequence("a", 10)::next)
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("Use a different name")
                .hasMessageNotContaining("secret");
        assertThat(entries("a")).extracting(KeyValue::value).containsExactly(value);
    }

    @Test
    void wrongEndpoint_failsInsteadOfWaiting() {
        cluster.close();
        Recipes impatient = Recipes.of(etcd.withDeadline(Duration.ofMillis(200)));

        assertThatThrownBy(impatient.semaphore("a", 1)::acquire).isInstanceOf(EtcdException.class);
        assertThatThrownBy(() -> impatient.shards("a", 1, _ -> {})).isInstanceOf(EtcdException.class);
    }
}
