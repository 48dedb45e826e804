package dev.pinwheel.etcd.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/**
 * Tests the keys that recipes store in etcd. Different Pinwheel versions share these keys, so never change the expected
 * values.
 */
class StoredFormatTest extends WithCluster {

    @Test
    void recipes_writeTheseKeys() throws Exception {
        recipes.reentrantLock("lock").lock();
        recipes.sequence("sequence", 1000).next();
        try (Lock _ = recipes.readWriteLock("shared").acquireRead();
                Lock _ = recipes.readWriteLock("alone").acquireWrite();
                Permit _ = recipes.semaphore("permits", 1).acquire();
                Worker _ = recipes.shards("shards", 11, _ -> untilInterrupted())) {
            Future<Permit> waiter = threads.submit(recipes.semaphore("permits", 1)::acquire);
            awaitKeys("permits/", 2);
            awaitKeys("shards/", 12);
            List<KeyValue> all = other.kv().get(Get.range(KeyRange.all())).entries();
            waiter.cancel(true);

            assertThat(all)
                    .extracting(entry -> entry.leaseId() == 0
                            ? entry.key() + " = " + entry.value()
                            : entry.key().replace(Long.toHexString(entry.leaseId()), "LEASE"))
                    .containsExactly(
                            "alone/write/LEASE",
                            "lock/LEASE",
                            "permits/held/0",
                            "permits/waiting/LEASE",
                            "sequence = 1001",
                            "shards/owners/0",
                            "shards/owners/1",
                            "shards/owners/10",
                            "shards/owners/2",
                            "shards/owners/3",
                            "shards/owners/4",
                            "shards/owners/5",
                            "shards/owners/6",
                            "shards/owners/7",
                            "shards/owners/8",
                            "shards/owners/9",
                            "shards/workers/LEASE",
                            "shared/read/LEASE");
            assertThat(all).allMatch(entry -> entry.version() == 1);
            assertThat(entries("shards/workers/")).extracting(KeyValue::value).containsExactly("11");
            assertThat(entries("shards/").stream().map(KeyValue::leaseId).distinct())
                    .hasSize(1);
        }
    }

    @Test
    void recipes_respectTheseKeys() throws Exception {
        try (Lease lease = other.leases().grant(Duration.ofMinutes(1))) {
            String id = Long.toHexString(lease.id());
            for (String key : List.of(
                    "lock/" + id,
                    "shared/read/" + id,
                    "alone/write/" + id,
                    "permits/held/0",
                    "permits/waiting/" + id,
                    "shards/owners/0")) {
                other.kv().put(Put.of(key, "any text").withLease(lease));
            }
            other.kv().put(Put.of("shards/workers/" + id, "3").withLease(lease));
            other.kv().put("sequence", "4711");

            assertThat(recipes.reentrantLock("lock").tryLock()).isFalse();
            assertThat(recipes.readWriteLock("shared").tryAcquireWrite(Duration.ZERO))
                    .isEmpty();
            assertThat(recipes.readWriteLock("shared").tryAcquireRead(Duration.ZERO))
                    .isPresent();
            assertThat(recipes.readWriteLock("alone").tryAcquireRead(Duration.ZERO))
                    .isEmpty();
            assertThat(recipes.semaphore("permits", 2).tryAcquire(Duration.ZERO))
                    .isEmpty();
            assertThat(recipes.semaphore("permits", 3).acquire().number()).isEqualTo(2);
            assertThat(recipes.sequence("sequence", 1).next()).isEqualTo(4711);
            CompletableFuture<Integer> shard = new CompletableFuture<>();
            try (Worker _ = recipes.shards("shards", 3, own -> shard.complete(own.number()))) {
                assertThat(shard.get()).as("the older worker lacks shard 1").isEqualTo(2);
            }
        }
    }
}
