package dev.pinwheel.etcd.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class SemaphoreTest extends WithCluster {
    private final EtcdSemaphore semaphore = recipes.semaphore("a", 2);

    @Test
    void permits_haveDifferentNumbers_andGoToWaitersInOrder() throws Exception {
        Permit first = semaphore.acquire();
        Permit second = semaphore.tryAcquire(Duration.ZERO).orElseThrow();
        assertThat(List.of(first.number(), second.number())).containsExactlyInAnyOrder(0, 1);
        assertThat(semaphore.tryAcquire(Duration.ZERO)).isEmpty();
        assertThat(semaphore.tryAcquire(Duration.ofMillis(50))).isEmpty();
        Future<Permit> third = threads.submit(others.semaphore("a", 2)::acquire);
        awaitKeys("a/waiting/", 1);
        Future<Permit> fourth = threads.submit(semaphore::acquire);
        awaitKeys("a/waiting/", 2);

        long token = second.fencingToken();
        second.close();
        assertThat(third.get().number()).isEqualTo(second.number());
        assertThat(third.get().fencingToken()).isGreaterThan(token);
        assertThat(fourth).isNotDone();
        first.close();

        assertThat(fourth.get().number()).isEqualTo(first.number());
    }

    @Test
    void permit_guardsWritesInAnyNamespace_untilItIsLost() throws Exception {
        Permit permit = Recipes.of(etcd.withNamespace("app/")).semaphore("a", 1).acquire();
        CountDownLatch lost = new CountDownLatch(1);
        permit.onLost(lost::countDown);
        Kv guarded = etcd.withNamespace("data/").kv().guardedBy(permit);
        guarded.put("x", "1");

        other.kv().delete("app/a/held/0");

        assertThatThrownBy(() -> guarded.put("x", "2")).isInstanceOf(LockLostException.class);
        assertThat(entries("data/")).extracting(KeyValue::value).containsExactly("1");
        lost.await();
        eventually(() -> lostLocks.equals(List.of("a")));
    }

    @Test
    void largerCount_asInARollingUpdate_isTheLimit() {
        List<Permit> permits = List.of(
                semaphore.acquire(),
                semaphore.acquire(),
                others.semaphore("a", 3).acquire());

        assertThat(permits).extracting(Permit::number).containsExactlyInAnyOrder(0, 1, 2);
        assertThat(semaphore.tryAcquire(Duration.ZERO)).isEmpty();
    }
}
