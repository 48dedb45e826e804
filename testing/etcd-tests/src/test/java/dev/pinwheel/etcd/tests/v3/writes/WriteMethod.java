package dev.pinwheel.etcd.tests.v3.writes;

import dev.pinwheel.etcd.v3.kv.AsyncKv;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The {@code Kv} write methods under test. Each starts from the state {@link #BEFORE}, and declares the state that it
 * should produce.
 */
enum WriteMethod {
    PUT("a=new/2 b=old/1"),
    PUT_WITH_TTL("a=new/2+ttl b=old/1"),
    KEEP_VALUE_WITH_TTL("a=old/2+ttl b=old/1"),
    PUT_RETURNING_PREVIOUS("a=new/2+ttl b=old/1"),
    PUT_IF_ABSENT("a=old/1 b=old/1 c=new/1+ttl"),
    PUT_IF_ABSENT_THAT_FAILS(WriteMethod.BEFORE),
    PUT_IF_UNCHANGED("a=new/2 b=old/1"),
    DELETE("b=old/1"),
    DELETE_IF_UNCHANGED("b=old/1"),
    COMMIT("a=new/2+ttl b=old/2+ttl"),
    COMMIT_OTHERWISE("a=old/1 b=new/2+ttl"),
    COMMIT_THAT_ONLY_READS(WriteMethod.BEFORE),
    TRANSACT("a=old!/2+ttl b=new/2"),
    TRANSACT_WITHOUT_READS("a=new/2+ttl b=old/1"),
    PUT_ALL("a=last/3+ttl b=new/2+ttl");

    /**
     * The initial state. Each entry has the form {@code key=value/version}, followed by {@code +ttl} if the key has a
     * lease.
     */
    static final String BEFORE = "a=old/1 b=old/1";

    static final String AFTER_FIRST_BATCH = "a=new/2+ttl b=new/2+ttl";

    private static final Duration TTL = Duration.ofHours(1);

    private final String after;

    WriteMethod(String after) {
        this.after = after;
    }

    String after() {
        return after;
    }

    boolean hasFutures() {
        return this != TRANSACT && this != TRANSACT_WITHOUT_READS && this != PUT_ALL;
    }

    /** Calls this write method on the keys under the prefix {@code at}, and returns its result. */
    Object call(Kv kv, String at, KeyValue a) {
        return switch (this) {
            case PUT, PUT_WITH_TTL, KEEP_VALUE_WITH_TTL, PUT_RETURNING_PREVIOUS -> kv.put(put(at));
            case PUT_IF_ABSENT, PUT_IF_ABSENT_THAT_FAILS -> kv.putIfAbsent(put(at));
            case PUT_IF_UNCHANGED -> kv.putIfUnchanged(a, "new");
            case DELETE -> kv.delete(Delete.key(at + "a"));
            case DELETE_IF_UNCHANGED -> kv.deleteIfUnchanged(a);
            case COMMIT, COMMIT_OTHERWISE, COMMIT_THAT_ONLY_READS -> kv.commit(txn(at));
            case TRANSACT ->
                kv.transact(tx -> tx.put(
                                timed(at + "a", tx.get(at + "a").orElseThrow().value() + "!"))
                        .put(at + "b", "new"));
            case TRANSACT_WITHOUT_READS -> kv.transact(tx -> tx.put(timed(at + "a", "new")));
            case PUT_ALL -> { // Writing key "a" twice forces putAll to use two batches.
                kv.putAll(List.of(timed(at + "a", "new"), timed(at + "b", "new"), timed(at + "a", "last")));
                yield true;
            }
        };
    }

    CompletableFuture<?> start(AsyncKv kv, String at, KeyValue a) {
        return switch (this) {
            case PUT, PUT_WITH_TTL, KEEP_VALUE_WITH_TTL, PUT_RETURNING_PREVIOUS -> kv.put(put(at));
            case PUT_IF_ABSENT, PUT_IF_ABSENT_THAT_FAILS -> kv.putIfAbsent(put(at));
            case PUT_IF_UNCHANGED -> kv.putIfUnchanged(a, "new");
            case DELETE -> kv.delete(Delete.key(at + "a"));
            case DELETE_IF_UNCHANGED -> kv.deleteIfUnchanged(a);
            case COMMIT, COMMIT_OTHERWISE, COMMIT_THAT_ONLY_READS -> kv.commit(txn(at));
            case TRANSACT, TRANSACT_WITHOUT_READS, PUT_ALL -> throw new AssertionError(this + " only blocks");
        };
    }

    private Put put(String at) {
        return switch (this) {
            case PUT -> Put.of(at + "a", "new");
            case KEEP_VALUE_WITH_TTL -> Put.keepValue(at + "a").withTtl(TTL);
            case PUT_RETURNING_PREVIOUS -> timed(at + "a", "new").returnPrevious();
            case PUT_IF_ABSENT -> timed(at + "c", "new");
            default -> timed(at + "a", "new");
        };
    }

    private Txn txn(String at) {
        return Txn.when(this == COMMIT ? Condition.exists(at + "a") : Condition.missing(at + "a"))
                .then(timed(at + "a", "new"), Put.keepValue(at + "b").withTtl(TTL))
                .otherwise(this == COMMIT_THAT_ONLY_READS ? Get.key(at + "b") : timed(at + "b", "new"));
    }

    private static Put timed(String key, String value) {
        return Put.of(key, value).withTtl(TTL);
    }
}
