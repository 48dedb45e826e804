package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.provider.QueueRules;
import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.support.internal.LockKeys;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Get.SortKey;
import dev.pinwheel.etcd.v3.kv.Get.SortOrder;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The queue rules for a lock. A contender holds the lock when no older key is left under the lock's prefix, so it also
 * waits for the contenders of nested locks (L3.9). It fails if it finds an unrelated key there, because other etcd
 * clients would wait for that key forever.
 */
record LockRules(LockQueue queue) implements QueueRules {
    static LockRules of(String name) {
        return new LockRules(LockQueue.lock(name));
    }

    @Override
    public String name() {
        return queue.name();
    }

    @Override
    public Optional<Peek> peek() {
        return Optional.of(new Peek(
                Txn.when().then(oldest()),
                found -> found.get(0).first().filter(this::isContender).isPresent()));
    }

    @Override
    public boolean reportsOutageOfPeek() {
        return true;
    }

    @Override
    public boolean isEntryRepeatable() {
        return true;
    }

    @Override
    public Send enter(long lease, RandomGenerator random) {
        String key = queue.keyOf(lease);
        Txn enter = LockQueue.ifEntered(key, KeyRange.prefix(queue.prefix()))
                .then(Get.key(key), oldest())
                .otherwise(newest(), oldest(), Put.of(key, "").withLease(lease));
        return new Send(
                enter,
                result -> result.succeeded()
                        ? onKeyExists(key, lease, result)
                        : decide(new OwnKey(key, lease, result.header().revision()), result));
    }

    /** Chooses the next step if the contender's key exists already, because an earlier attempt has created it. */
    private Step onKeyExists(String key, long lease, Txn.Result result) {
        KeyValue entry = result.get(0).first().orElseThrow();
        OwnKey own = new OwnKey(key, lease, entry.createRevision());
        if (!own.isIntact(entry)) {
            return new Send(own.deletionIfOverwritten(), _ -> new Gone());
        }
        return result.get(1).first().equals(Optional.of(entry))
                ? new Held(own, result.header().revision())
                : recheck(own);
    }

    private Send recheck(OwnKey own) {
        Txn recheck = own.ifIntact().then(newest().createdBetween(0, own.created() - 1), oldest());
        return new Send(recheck, result -> result.succeeded() ? decide(own, result) : new Gone());
    }

    /**
     * Decides whether the contender holds the lock or has to wait. The first result in the response is the contender's
     * predecessor, and the second is the oldest key of the queue.
     */
    private Step decide(OwnKey own, Txn.Result result) {
        long revision = result.header().revision();
        Optional<KeyValue> before = result.get(0).first();
        if (before.isEmpty()) {
            return new Held(own, revision);
        }
        result.get(1).first().ifPresent(this::requireContender);
        requireContender(before.get());
        return new Wait(KeyRange.key(before.get().keyBytes()), own, revision, recheck(own));
    }

    private boolean isContender(KeyValue entry) {
        return queue.isContender(entry) || LockKeys.isContenderOfAnyLock(entry);
    }

    private void requireContender(KeyValue entry) {
        if (!isContender(entry)) {
            throw new RefusedException(
                    RefusedException.Reason.ALREADY_EXISTS,
                    this + " cannot be acquired because of unrelated key " + entry.keyBytes() + ": all keys under \""
                            + ServerText.printable(queue.prefix())
                            + "\" must belong to a lock. " + LockKeys.remedyFor(entry));
        }
    }

    private Get newest() {
        return Get.prefix(queue.prefix())
                .sortBy(SortKey.CREATE_REVISION, SortOrder.DESCENDING)
                .limit(1);
    }

    private Get oldest() {
        return Get.prefix(queue.prefix())
                .sortBy(SortKey.CREATE_REVISION, SortOrder.ASCENDING)
                .limit(1);
    }

    @Override
    public String toString() {
        return queue.toString();
    }
}
