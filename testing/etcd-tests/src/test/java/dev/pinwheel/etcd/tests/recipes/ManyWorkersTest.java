package dev.pinwheel.etcd.tests.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.recipes.Worker;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests rebalancing of 1,024 shards across 100 workers on a real three-member cluster. */
@Tag("real-etcd")
@Tag("full")
@Timeout(value = 20, unit = TimeUnit.MINUTES) // Each step also has its own timeout.
class ManyWorkersTest {
    private static final int SHARDS = 1024;

    @AutoClose
    private final RealEtcd cluster = RealEtcd.startVersion(V3Clients.VERSION, 3);

    @AutoClose
    private final EtcdClient etcd = V3Clients.withDefaultTimes()
            .endpoints(cluster.endpoints())
            .deadline(Duration.ofMinutes(1))
            .build();

    private final Map<Integer, Worker> workers = new HashMap<>();
    private final Map<Integer, Integer> running = new ConcurrentHashMap<>();
    private final AtomicInteger starts = new AtomicInteger();
    private final AtomicInteger overlaps = new AtomicInteger();

    @Test
    void joinsAndDepartures_moveOnlyTheShareOfThatWorker() {
        IntStream.range(0, 98).forEach(this::join);
        movesUntilBalanced();

        for (int worker : List.of(98, 99)) {
            join(worker);
            assertThat(movesUntilBalanced()).isEqualTo(10);
        }
        workers.remove(0).close();
        assertThat(movesUntilBalanced()).as("the oldest worker had one more").isEqualTo(11);
        workers.remove(70).close();
        assertThat(movesUntilBalanced()).isEqualTo(10);

        assertThat(overlaps).hasValue(0);
    }

    private void join(int worker) {
        workers.put(worker, Recipes.of(etcd).withTtl(Duration.ofMinutes(5)).shards("many", SHARDS, shard -> {
            starts.incrementAndGet();
            if (running.put(shard.number(), worker) != null) {
                overlaps.incrementAndGet();
            }
            try {
                new CountDownLatch(1).await();
            } finally {
                running.remove(shard.number());
            }
        }));
    }

    private int movesUntilBalanced() {
        await().atMost(Duration.ofMinutes(3)).until(this::isBalanced);
        return starts.getAndSet(0);
    }

    private boolean isBalanced() {
        List<Integer> owners = List.copyOf(running.values());
        List<Integer> oldestFirst = workers.keySet().stream().sorted().toList();
        int count = oldestFirst.size();
        return IntStream.range(0, count)
                .allMatch(rank -> Collections.frequency(owners, oldestFirst.get(rank))
                        == SHARDS / count + (rank < SHARDS % count ? 1 : 0));
    }
}
