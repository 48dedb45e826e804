package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.OperationResult;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The conditions and reads added to a guarded write, so that etcd applies it only while all its locks are held (L4).
 */
public final class LockConditions {
    private record Held(Guard lock, long token) {

        Stream<Condition> conditions() {
            KeyRange key = KeyRange.key(lock.guardKey());
            return Stream.of(
                    Condition.createRevision(key).is(token),
                    Condition.lease(key).is(lock.guardLease()));
        }

        /** Reads the lock's whole entry, because a keys-only read may omit the lease ID. */
        Get read() {
            return Get.range(KeyRange.key(lock.guardKey()));
        }

        boolean is(KeyValue entry) {
            return entry.createRevision() == token && entry.leaseId() == lock.guardLease();
        }
    }

    private final List<Held> locks;

    /**
     * Captures the fencing token of each lock. The list may be empty.
     *
     * @throws LockLostException if a lock is known to be lost
     */
    LockConditions(List<Guard> locks) {
        this.locks =
                locks.stream().map(lock -> new Held(lock, lock.fencingToken())).toList();
    }

    public boolean isEmpty() {
        return locks.isEmpty();
    }

    /** Returns the conditions. Their keys already include the namespace, so do not add it again. */
    public Condition[] conditions() {
        return locks.stream().flatMap(Held::conditions).toArray(Condition[]::new);
    }

    /** Returns the reads that show which lock is lost if the conditions fail. A single lock needs none. */
    public Get[] reads() {
        return locks.size() < 2 ? new Get[0] : locks.stream().map(Held::read).toArray(Get[]::new);
    }

    /**
     * Marks the locks whose conditions failed as lost, and returns the first one's exception. Other locks remain held.
     *
     * @param found the transaction's results, which must end with the results of {@link #reads}
     */
    public LockLostException lost(List<OperationResult> found, Outcome outcome) {
        List<LockLostException> losses = IntStream.range(0, locks.size())
                .filter(index -> locks.size() == 1 || !isHeld(index, found))
                .mapToObj(index -> locks.get(index).lock().lost(outcome))
                .toList();
        if (losses.isEmpty()) {
            return new LockLostException(
                    "a lock guarding this write is no longer held, but etcd did not report which one", outcome);
        }
        losses.stream().skip(1).forEach(losses.get(0)::addSuppressed);
        return losses.get(0);
    }

    private boolean isHeld(int index, List<OperationResult> found) {
        Get.Result read = (Get.Result) found.get(found.size() - locks.size() + index);
        return read.first().filter(locks.get(index)::is).isPresent();
    }
}
