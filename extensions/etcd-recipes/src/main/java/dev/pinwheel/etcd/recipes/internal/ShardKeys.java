package dev.pinwheel.etcd.recipes.internal;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The keys of a group of workers: {@code NAME/workers/LEASE}, which holds the shard count, and
 * {@code NAME/owners/NUMBER}. All of a worker's keys are attached to its lease.
 */
record ShardKeys(String name, int count) {

    KeyRange all() {
        return KeyRange.prefix(name + "/");
    }

    String owner(int shard) {
        return owners() + shard;
    }

    /**
     * Returns a transaction that joins unless other workers use a different count. The nested transaction handles the
     * first worker, because a value comparison fails on an empty range.
     */
    Txn join(long lease) {
        KeyRange workers = KeyRange.prefix(workers());
        Put own =
                Put.of(StoredKeys.of(workers(), lease), Integer.toString(count)).withLease(lease);
        return Txn.when(Condition.value(workers).is(Integer.toString(count)))
                .then(own)
                .otherwise(Txn.when(Condition.missing(workers)).then(own).otherwise(Get.range(workers)));
    }

    /** Throws if the result of {@link #join} shows that the worker did not join. */
    void requireJoined(Txn.Result result) {
        if (!result.succeeded() && result.results().get(0) instanceof Txn.Result first && !first.succeeded()) {
            List<KeyValue> workers = first.get(0).entries();
            requireNoForeignKey(workers);
            String other = workers.stream()
                    .filter(worker -> !worker.valueBytes().equals(Bytes.utf8(Integer.toString(count))))
                    .map(worker -> worker.valueBytes().toString())
                    .findFirst()
                    .orElse("a different count");
            throw new RefusedException(
                    RefusedException.Reason.ALREADY_EXISTS,
                    "count is " + count + ", but the running workers for " + this + " use " + other
                            + ". Use the same count, or stop all workers first");
        }
    }

    void requireNoForeignKey(List<KeyValue> entries) {
        foreignKey(entries).ifPresent(refusal -> {
            throw refusal;
        });
    }

    Optional<RefusedException> foreignKey(List<KeyValue> entries) {
        return entries.stream()
                .filter(entry -> !StoredKeys.isOfItsLease(workers(), entry))
                .filter(entry -> StoredKeys.numberOf(owners(), entry).isEmpty())
                .findFirst()
                .map(entry -> StoredKeys.foreign(this, entry));
    }

    Txn claim(int shard, long lease) {
        return Txn.when(Condition.missing(owner(shard))).then(StoredKeys.put(owner(shard), lease));
    }

    Txn release(int shard, long token) {
        return deleteIfCreatedAt(owner(shard), token);
    }

    private static Txn deleteIfCreatedAt(String key, long revision) {
        return Txn.when(Condition.createRevision(key).is(revision)).then(Delete.key(key));
    }

    /**
     * Returns the tokens of the shards whose keys a worker created, but which a put has since taken off its lease.
     *
     * @param tokens the tokens of the worker's latest keys, by shard number
     */
    Map<Integer, Long> overwrittenShards(List<KeyValue> entries, long lease, Map<Integer, Long> tokens) {
        Map<Integer, Long> overwritten = new TreeMap<>();
        for (KeyValue entry : entries) {
            if (entry.leaseId() != lease && entry.modRevision() != entry.createRevision()) {
                tokens.forEach((shard, token) -> {
                    if (token == entry.createRevision() && entry.keyBytes().equals(Bytes.utf8(owner(shard)))) {
                        overwritten.put(shard, token);
                    }
                });
            }
        }
        return overwritten;
    }

    /** Returns a transaction that deletes a worker's own key, if a put has taken that key off its lease. */
    Optional<Txn> deleteOverwrittenWorker(List<KeyValue> entries, long lease) {
        String key = StoredKeys.of(workers(), lease);
        return entries.stream()
                .filter(entry -> entry.leaseId() != lease && entry.keyBytes().equals(Bytes.utf8(key)))
                .findFirst()
                .map(entry -> deleteIfCreatedAt(key, entry.createRevision()));
    }

    /**
     * Nests claims and releases in one transaction. The conditions are always true, so the deletions never run. Both
     * make older etcd releases check the token and the permissions, which they skip in nested transactions (K3.12).
     */
    static Txn together(List<Txn> writes) {
        List<KeyRange> keys =
                writes.stream().map(write -> write.conditions().get(0).range()).toList();
        List<Condition> alwaysTrue = keys.stream()
                .map(key -> Condition.modRevision(key).isNot(Long.MAX_VALUE))
                .toList();
        return Txn.when(alwaysTrue)
                .then(writes)
                .otherwise(keys.stream().map(Delete::range).toList());
    }

    /** Builds the plan from the group's entries at one revision. */
    ShardPlan plan(List<KeyValue> entries) {
        String prefix = owners();
        Map<Integer, ShardPlan.Owner> owners = new HashMap<>();
        for (KeyValue entry : entries) {
            StoredKeys.numberOf(prefix, entry)
                    .ifPresent(
                            shard -> owners.put(shard, new ShardPlan.Owner(entry.leaseId(), entry.createRevision())));
        }
        List<Long> workers = entries.stream()
                .filter(entry -> StoredKeys.isOfItsLease(workers(), entry))
                .sorted(Comparator.comparingLong(KeyValue::createRevision))
                .map(KeyValue::leaseId)
                .toList();
        return new ShardPlan(count, workers, owners);
    }

    private String workers() {
        return name + "/workers/";
    }

    private String owners() {
        return name + "/owners/";
    }

    @Override
    public String toString() {
        return "shards " + Bytes.utf8(name);
    }
}
