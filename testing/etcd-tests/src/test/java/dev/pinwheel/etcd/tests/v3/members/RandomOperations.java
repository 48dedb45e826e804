package dev.pinwheel.etcd.tests.v3.members;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.tests.v3.members.Dice.Feature;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.time.Duration;
import java.util.List;

/**
 * Generates operations on a few keys, so that they often overlap.
 *
 * @param revision the cluster's current revision
 * @param leases lease IDs, some of which may have been revoked
 */
record RandomOperations(Dice dice, long revision, List<Long> leases) {

    Txn txn(int depth) {
        return Txn.when(dice.upTo(2, this::condition))
                .then(dice.upTo(4, () -> operation(depth)))
                .otherwise(dice.upTo(2, () -> operation(depth)));
    }

    private Operation operation(int depth) {
        if (depth > 0 && dice.uses(Feature.NESTING, 5)) {
            return txn(depth - 1);
        }
        return dice.oneOf(get(), put(), put(), delete());
    }

    private Condition condition() {
        KeyRange range = range();
        Condition.Comparison number = dice.oneOf(
                Condition.version(range),
                Condition.modRevision(range),
                Condition.createRevision(range),
                Condition.lease(range));
        long other = dice.oneOf(0L, 1L, revision);
        return dice.oneOf(
                number.is(other),
                number.isNot(other),
                number.greaterThan(other),
                number.lessThan(other),
                Condition.value(range).isNot(value()));
    }

    Get get() {
        Get get = Get.range(range());
        if (dice.uses(Feature.REVISIONS, 3)) {
            get = get.atRevision(nearbyRevision());
        }
        for (int options = dice.below(3); options > 0; options--) {
            // The API rejects a count with a revision filter.
            boolean isFiltered = get.maxModRevision() != 0 || get.maxCreateRevision() != 0;
            Get filterable = get.isCountOnly() ? get.keysOnly() : get;
            get = dice.oneOf(
                    get.limit(dice.oneOf(1, 2)),
                    get.after(key()),
                    get.serializable(),
                    get.keysOnly(),
                    isFiltered ? get : get.countOnly(),
                    filterable.modifiedBetween(1, nearbyRevision()),
                    filterable.createdBetween(nearbyRevision(), Long.MAX_VALUE),
                    get.sortBy(dice.oneOf(Get.SortKey.values()), dice.oneOf(Get.SortOrder.values())));
        }
        return get;
    }

    Put put() {
        Put put = dice.uses(Feature.KEPT_PARTS, 4) ? Put.keepValue(key()) : Put.of(key(), value());
        if (dice.uses(Feature.KEPT_PARTS, 4)) {
            put = put.keepLease();
        } else if (dice.uses(Feature.LEASES, 4)) {
            put = dice.oneIn(12) ? put.withTtl(Duration.ofHours(1)) : put.withLease(lease());
        }
        return dice.oneIn(4) ? put.returnPrevious() : put;
    }

    Delete delete() {
        Delete delete = Delete.range(range());
        return dice.oneIn(4) ? delete.returnPrevious() : delete;
    }

    KeyRange range() {
        String key = key();
        if (dice.uses(Feature.OPEN_RANGES, 2)) {
            return dice.oneIn(2) ? KeyRange.all() : new KeyRange(Bytes.utf8(key), Bytes.utf8(""));
        }
        return dice.oneIn(2)
                ? KeyRange.key(key)
                : dice.oneOf(
                        KeyRange.prefix(key.substring(0, 2)),
                        KeyRange.prefix(key.substring(0, 1)),
                        KeyRange.between(key, key),
                        KeyRange.between("a/", key));
    }

    /** Returns a revision that may be compacted, or in the future. */
    long nearbyRevision() {
        return Math.max(1, revision + dice.oneOf(0, 0, 0, -1, -5, -100, 1, 100));
    }

    long lease() {
        return leases.get(dice.below(leases.size()));
    }

    String key() {
        return dice.oneOf("a/1", "a/2", "b/1", "b/2", "c/1", "n/a/1");
    }

    String value() {
        return dice.oneOf("", "x", "y");
    }
}
