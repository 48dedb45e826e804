package dev.pinwheel.etcd.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.lock.Elections.Leadership;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests locks whose keys are under the prefix of another lock (L3.9). */
class NestedLocksTest extends WithCluster {
    private static final Duration LONG = Duration.ofSeconds(30);

    enum Kind {
        PLAIN,
        READ,
        WRITE;

        Optional<Lock> tryAcquire(EtcdClient client, String name, Duration atMost) {
            return switch (this) {
                case PLAIN -> client.locks().tryAcquire(name, atMost);
                case READ -> Recipes.of(client).readWriteLock(name).tryAcquireRead(atMost);
                case WRITE -> Recipes.of(client).readWriteLock(name).tryAcquireWrite(atMost);
            };
        }
    }

    static Stream<Arguments> pairs() {
        return Stream.of(Kind.values()).flatMap(one -> Stream.of(Kind.values()).map(two -> Arguments.of(one, two)));
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void outerLock_whileTheNestedOneIsHeld_waits(Kind outer, Kind nested) throws Exception {
        Lock first = nested.tryAcquire(other, "space/service", LONG).orElseThrow();

        assertThat(outer.tryAcquire(etcd, "space", Duration.ZERO)).isEmpty();
        assertThat(outer.tryAcquire(etcd, "space", Duration.ofMillis(20))).isEmpty();
        Future<Optional<Lock>> second = threads.submit(() -> outer.tryAcquire(etcd, "space", LONG));
        awaitKeys("space/", 2);
        assertThat(second).isNotDone();
        first.close();

        assertThat(second.get()).isPresent();
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void nestedLock_whileTheOuterOneIsHeld_isAcquired(Kind outer, Kind nested) {
        try (Lock first = outer.tryAcquire(other, "space", LONG).orElseThrow()) {
            assertThat(nested.tryAcquire(etcd, "space/service", Duration.ZERO)).isPresent();
            assertThat(first.isHeld()).isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource
    void waiter_whoseNestedPredecessorLeaves_stillWaitsForTheHolder(Kind kind) throws Exception {
        Lock holder = other.locks().acquire("space");
        Lock nested = other.locks().acquire("space/service");
        Future<Optional<Lock>> waiter = threads.submit(() -> kind.tryAcquire(etcd, "space", LONG));
        awaitKeys("space/", 3);

        nested.close();
        assertThat(kind.tryAcquire(etcd, "space", Duration.ofMillis(100))).isEmpty();
        assertThat(waiter).isNotDone();
        holder.close();

        assertThat(waiter.get()).isPresent();
    }

    @ParameterizedTest
    @EnumSource(names = {"READ", "WRITE"})
    void plainLock_waitsForAReadWriteLockOfTheSameName(Kind kind) {
        Lock first = kind.tryAcquire(other, "space", LONG).orElseThrow();
        assertThat(etcd.locks().tryAcquire("space", Duration.ofMillis(20))).isEmpty();

        first.close();

        assertThat(etcd.locks().tryAcquire("space", Duration.ZERO)).isPresent();
    }

    @ParameterizedTest
    @EnumSource
    void nestedElectionOrSemaphore_isRefused_withoutAdviceToDeleteItsKey(Kind kind) {
        try (Leadership leader = other.elections().campaign("one/leader", "ann");
                Permit permit = others.semaphore("two/permits", 1).acquire()) {
            for (String name : List.of("one", "two")) {
                assertThatThrownBy(() -> kind.tryAcquire(etcd, name, LONG).orElseThrow())
                        .isInstanceOf(RefusedException.class)
                        .hasMessageContaining("Use a different name")
                        .hasMessageNotContaining("delete");
            }
            assertThat(leader.isHeld() && permit.isHeld()).isTrue();
        }
    }

    @Test
    void election_ignoresANestedLock() {
        try (Lock nested = other.locks().acquire("space/service");
                Leadership leader = etcd.elections().campaign("space", "ann")) {
            assertThat(nested.isHeld() && leader.isHeld()).isTrue();
        }
    }
}
