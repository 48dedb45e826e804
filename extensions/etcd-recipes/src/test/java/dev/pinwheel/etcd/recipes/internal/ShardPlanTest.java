package dev.pinwheel.etcd.recipes.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShardPlanTest {
    private final List<Long> workers = new ArrayList<>();
    private final Map<Integer, ShardPlan.Owner> owners = new HashMap<>();

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 100})
    void joinsAndDepartures_moveOnlyTheShareOfThatWorker(int count) {
        Random random = new Random(count);
        for (long worker = 1; worker <= 100; worker++) {
            workers.add(worker);
            assertThat(settle(count)).isEqualTo(count / workers.size()).isEqualTo(ownedBy(worker));
        }
        while (workers.size() > 1) {
            long worker = workers.remove(random.nextInt(workers.size()));
            int share = ownedBy(worker);
            owners.values().removeIf(owner -> owner.worker() == worker);
            assertThat(settle(count)).isEqualTo(share);
        }
    }

    @Test
    @Tag("slow")
    void joinsAndDepartures_withManyShards_doTheSame() {
        joinsAndDepartures_moveOnlyTheShareOfThatWorker(1024);
    }

    /**
     * Rebalances the shards: every worker releases its surplus, and then claims free shards based on the same snapshot.
     * Returns the number of shards that moved.
     */
    private int settle(int count) {
        ShardPlan before = new ShardPlan(count, workers, Map.copyOf(owners));
        for (long worker : workers) {
            before.tokensOf(worker).keySet().stream()
                    .skip(before.shareOf(worker))
                    .forEach(owners::remove);
        }
        ShardPlan plan = new ShardPlan(count, workers, Map.copyOf(owners));
        for (long worker : workers) {
            plan.claimsOf(worker)
                    .forEach(shard -> assertThat(owners.put(shard, new ShardPlan.Owner(worker, 1)))
                            .isNull());
        }
        assertThat(owners).hasSize(count);
        assertThat(workers.stream().mapToInt(this::ownedBy).map(owned -> owned - count / workers.size()))
                .isSubsetOf(0, 1);
        return count - plan.owners().size();
    }

    private int ownedBy(long worker) {
        return (int) owners.values().stream()
                .filter(owner -> owner.worker() == worker)
                .count();
    }
}
