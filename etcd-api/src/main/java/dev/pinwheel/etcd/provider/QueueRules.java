package dev.pinwheel.etcd.provider;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The rules of a queue, such as that of a lock or a semaphore: what a contender sends, and what the responses mean.
 * Immutable, without I/O. Messages call the queue by its {@code toString}.
 *
 * <p>A method that reads a response throws a {@link dev.pinwheel.etcd.RefusedException} if the queue can never move.
 */
public interface QueueRules {
    /** Returns the name that the application has given. */
    String name();

    /** Returns a read that shows whether a new contender would have to wait; empty if only entering shows that. */
    default Optional<Peek> peek() {
        return Optional.empty();
    }

    /**
     * Returns whether a {@link #peek} that gets no response in an outage fails with {@code ClusterException}. Programs
     * for the released versions expect {@code DeadlineExceededException} from the recipes.
     */
    default boolean reportsOutageOfPeek() {
        return false;
    }

    /** Returns the first transaction of a lease without keys. */
    Send enter(long lease, RandomGenerator random);

    /**
     * Returns whether the first transaction can be sent twice, and then finds the key of its earlier copy. Otherwise a
     * contender that gets no response enters again with a new lease.
     */
    default boolean isEntryRepeatable() {
        return false;
    }

    /** Returns whether the holder is a leader. A leader writes its key again and stays long, so it reuses no lease. */
    default boolean isElection() {
        return false;
    }

    /** A transaction that only reads, and what its response says. */
    record Peek(Txn txn, Predicate<Txn.Result> isTaken) {}

    /**
     * The key of a contender.
     *
     * @param created the revision at which the key was created, which is the fencing token of a holder
     */
    record OwnKey(String key, long lease, long created) {
        /** Begins a transaction whose first branch needs the key to be that of the contender. */
        public Txn ifIntact(Condition... more) {
            Stream<Condition> own = Stream.of(
                    Condition.createRevision(key).is(created),
                    Condition.lease(key).is(lease));
            return Txn.when(Stream.concat(own, Stream.of(more)).toArray(Condition[]::new));
        }

        /**
         * Returns the deletion of the key if a put has overwritten it. Off its lease, it would block the queue for
         * good.
         */
        public Txn deletionIfOverwritten() {
            return Txn.when(
                            Condition.createRevision(key).is(created),
                            Condition.modRevision(key).greaterThan(created))
                    .then(Delete.key(key));
        }

        /** Returns whether an entry of this name is still the contender's: a put can take a key off its lease. */
        public boolean isIntact(KeyValue entry) {
            return entry.createRevision() == created && entry.leaseId() == lease;
        }
    }

    /** What a contender does next. */
    sealed interface Step {}

    /**
     * Sends a transaction. After the first one, at most one copy of each can take effect.
     *
     * @param instead returns the step to take at once after a failure, such as a smaller read, if there is one
     */
    record Send(Txn txn, Function<Txn.Result, Step> next, Function<EtcdException, Optional<Send>> instead)
            implements Step {
        /** Sends a transaction that nothing can replace. */
        public Send(Txn txn, Function<Txn.Result, Step> next) {
            this(txn, next, failure -> Optional.empty());
        }
    }

    /** Waits until a key of the blockers is deleted after a revision, and then sends {@code recheck}. */
    record Wait(KeyRange blockers, OwnKey own, long revision, Send recheck) implements Step {}

    /** Ends as the holder of a key, which was intact at the revision. */
    record Held(OwnKey own, long revision) implements Step {}

    /** Enters again with a new lease, because the contender has lost its lease or its key. */
    record Gone() implements Step {}
}
