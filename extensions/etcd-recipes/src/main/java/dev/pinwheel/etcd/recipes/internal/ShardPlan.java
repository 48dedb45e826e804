package dev.pinwheel.etcd.recipes.internal;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Decides who should own which shard. There is no leader: all workers compute the same plan from the same revision.
 *
 * <p>No share grows when a worker joins, and none shrinks when one leaves, so only that worker's share moves.
 *
 * @param workers the workers' lease IDs, oldest first
 * @param owners the current owners, by shard number
 */
record ShardPlan(int count, List<Long> workers, Map<Integer, Owner> owners) {

    record Owner(long worker, long token) {}

    /** Returns how many shards a worker should own. The oldest ones get the remainder. */
    int shareOf(long worker) {
        return share(workers.indexOf(worker));
    }

    private int share(int rank) {
        return count / workers.size() + (rank < count % workers.size() ? 1 : 0);
    }

    /** Returns the fencing tokens of a worker's shards, by shard number. */
    SortedMap<Integer, Long> tokensOf(long worker) {
        SortedMap<Integer, Long> tokens = new TreeMap<>();
        owners.forEach((shard, owner) -> {
            if (owner.worker() == worker && shard < count) {
                tokens.put(shard, owner.token());
            }
        });
        return tokens;
    }

    /**
     * Returns the free shards that a worker should claim, skipping those that older workers need to reach their shares.
     */
    List<Integer> claimsOf(long worker) {
        Map<Long, Integer> owned = new HashMap<>();
        owners.values().forEach(owner -> owned.merge(owner.worker(), 1, Integer::sum));
        int[] lacking = IntStream.rangeClosed(0, workers.indexOf(worker))
                .map(rank -> Math.max(0, share(rank) - owned.getOrDefault(workers.get(rank), 0)))
                .toArray();
        int own = lacking[lacking.length - 1];
        return IntStream.range(0, count)
                .filter(shard -> !owners.containsKey(shard))
                .skip(IntStream.of(lacking).sum() - own)
                .limit(own)
                .boxed()
                .toList();
    }
}
