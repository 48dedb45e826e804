package dev.pinwheel.etcd.internal.v3.wire;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.Random;
import java.util.stream.Stream;

/** Generates KV requests with random options. */
final class RandomRequests {
    private static final int MAX_DEPTH = 3;

    private RandomRequests() {}

    static Get get(Random random) {
        Get get = Get.range(range(random));
        get = random.nextBoolean() ? get.limit(1 + revision(random) / 2) : get;
        get = random.nextBoolean() ? get.atRevision(revision(random)) : get;
        get = random.nextBoolean() ? get.serializable() : get;
        Get unfiltered = get;
        get = random.nextBoolean() ? get.modifiedBetween(revision(random) / 2, Long.MAX_VALUE) : get;
        get = random.nextBoolean() ? get.createdBetween(0, 1 + revision(random) / 2) : get;
        get = random.nextBoolean()
                ? get.sortBy(any(Get.SortKey.values(), random), any(Get.SortOrder.values(), random))
                : get;
        return switch (random.nextInt(3)) {
            case 0 -> get.keysOnly();
            case 1 -> unfiltered.sortBy(get.sortKey(), get.sortOrder()).countOnly();
            default -> get;
        };
    }

    static Put put(Random random) {
        Put put = switch (random.nextInt(3)) {
            case 0 -> Put.keepValue(bytes(random));
            case 1 -> Put.of(bytes(random), Bytes.utf8(""));
            default -> Put.of(bytes(random), bytes(random));
        };
        put = random.nextBoolean() ? put.returnPrevious() : put;
        return random.nextBoolean() ? put.withLease(random.nextLong()) : random.nextBoolean() ? put.keepLease() : put;
    }

    static Delete delete(Random random) {
        Delete delete = Delete.range(range(random));
        return random.nextBoolean() ? delete.returnPrevious() : delete;
    }

    static Txn txn(Random random) {
        return txn(random, 0);
    }

    private static Txn txn(Random random, int depth) {
        Condition[] conditions = Stream.generate(() -> condition(random))
                .limit(random.nextInt(4))
                .toArray(Condition[]::new);
        return Txn.when(conditions).then(branch(random, depth)).otherwise(branch(random, depth));
    }

    private static Operation[] branch(Random random, int depth) {
        return Stream.generate(() -> operation(random, depth))
                .limit(random.nextInt(4))
                .toArray(Operation[]::new);
    }

    private static Operation operation(Random random, int depth) {
        return switch (random.nextInt(depth < MAX_DEPTH ? 4 : 3)) {
            case 0 -> get(random);
            // Use distinct keys, because etcd rejects a transaction whose writes overlap.
            case 1 -> Put.of("put/" + random.nextLong(), "value").withLease(random.nextLong());
            case 2 -> Delete.key("deleted/" + random.nextLong());
            default -> txn(random, depth + 1);
        };
    }

    private static Condition condition(Random random) {
        String key = "key" + random.nextInt(1000);
        long revision = revision(random);
        return switch (random.nextInt(13)) {
            case 0 -> Condition.exists(key);
            case 1 -> Condition.missing(range(random));
            case 2 -> Condition.valueIs(key, bytes(random));
            case 3 -> Condition.valueIs(key, "");
            case 4 -> Condition.modRevision(key).greaterThan(revision);
            case 5 -> Condition.createRevision(key).lessThan(revision);
            case 6 -> Condition.version(key).is(revision);
            case 7 -> Condition.version(key).isNot(0);
            case 8 -> Condition.value(range(random)).isNot(bytes(random));
            case 9 -> Condition.value(key).greaterThan(bytes(random));
            case 10 -> Condition.value(key).lessThan("value");
            case 11 -> Condition.modRevision(range(random)).lessThan(revision);
            default -> Condition.lease(key).is(random.nextLong());
        };
    }

    private static KeyRange range(Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> KeyRange.key(bytes(random));
            case 1 -> KeyRange.prefix(bytes(random));
            case 2 -> KeyRange.between("a" + random.nextInt(), "b" + random.nextInt());
            default -> KeyRange.all();
        };
    }

    private static Bytes bytes(Random random) {
        return Bytes.of(RandomMessages.bytes(random));
    }

    private static long revision(Random random) {
        return RandomMessages.number(random) & Long.MAX_VALUE;
    }

    private static <T> T any(T[] values, Random random) {
        return values[random.nextInt(values.length)];
    }
}
