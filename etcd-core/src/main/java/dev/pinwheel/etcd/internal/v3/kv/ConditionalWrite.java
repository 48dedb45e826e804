package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * A transaction that changes a key only if the key is still as it was read. So it can be sent again after an attempt
 * without a response. If the condition then fails, that attempt may have been the reason (K3).
 *
 * @param key a key that the transaction changes
 * @param before the entry of that key as it was read; empty if the key was missing
 * @param put how the transaction writes that key; empty if it deletes the key
 */
record ConditionalWrite(Txn txn, Bytes key, Optional<KeyValue> before, Optional<Put> put) {

    private static final int MAX_READS = 128; // As many as etcd accepts in one transaction.

    /**
     * How the last copy of the transaction has ended.
     *
     * @param isRepeated whether an earlier copy was not answered
     */
    record Answer(Txn.Result result, boolean isRepeated) {}

    static ConditionalWrite putIfAbsent(Put put) {
        if (put.keepsValue()) {
            throw new IllegalArgumentException(
                    put + " keeps the value, but putIfAbsent writes only if there is none; give one with Put.of");
        }
        Txn txn = Txn.when(Condition.missing(KeyRange.key(put.keyBytes()))).then(put);
        return new ConditionalWrite(txn, put.keyBytes(), Optional.empty(), Optional.of(put));
    }

    static ConditionalWrite putIfUnchanged(KeyValue read, Bytes value) {
        Put put = Put.of(read.keyBytes(), value).keepLease();
        Txn txn = Txn.when(Condition.unchanged(read)).then(put);
        return new ConditionalWrite(txn, read.keyBytes(), Optional.of(read), Optional.of(put));
    }

    static ConditionalWrite deleteIfUnchanged(KeyValue read) {
        Txn txn = Txn.when(Condition.unchanged(read)).then(Delete.range(KeyRange.key(read.keyBytes())));
        return new ConditionalWrite(txn, read.keyBytes(), Optional.of(read), Optional.empty());
    }

    /** Returns how to apply the transaction. The result says whether it wrote. */
    Steps<Answer> steps(KvOperations operations) {
        ApiCall<Txn.Result> commit = operations.commitRepeatably(txn);
        ApiCall<Answer> answered = new ApiCall<>(commit.request(), (request, response) -> {
            try {
                return new Answer(commit.reader().read(request, response), response.isRepeated());
            } catch (RefusedException refused) {
                throw response.isRepeated() ? inDoubt("the next one was refused", refused) : refused;
            }
        });
        return answered.then(answer -> answer.result().succeeded() || !answer.isRepeated()
                ? Steps.done(answer)
                : proveNotWritten(operations, answer.result().header().revision())
                        .map(wrote -> answer));
    }

    /**
     * Looks for the first change of the key since it was read, and proves that the transaction did not write, or fails.
     *
     * @param changed the last revision to look at
     */
    Steps<Boolean> proveNotWritten(KvOperations operations, long changed) {
        return stateAt(operations, changed, state -> {
            if (before.isPresent()) {
                return isAsRead(state, before.get())
                        ? Steps.done(false) // The condition of another key has failed.
                        : search(operations, before.get(), before.get().modRevision(), changed, state);
            }
            return state.isPresent() && state.get().version() > 1
                    ? stateAt(operations, state.get().createRevision(), this::judge)
                    : judge(state);
        });
    }

    /**
     * Halves the range of revisions until the first change is found.
     *
     * @param same a revision at which the key was still as it was read
     * @param changed a later one at which it had changed
     * @param state the entry at that later revision
     */
    private Steps<Boolean> search(
            KvOperations operations, KeyValue read, long same, long changed, Optional<KeyValue> state) {
        if (state.isPresent() && state.get().createRevision() > read.createRevision()) {
            return search(operations, read, same, state.get().createRevision() - 1, Optional.empty());
        }
        boolean isFirst =
                changed <= same + 1 || (state.isPresent() && state.get().version() == read.version() + 1);
        if (isFirst) {
            return judge(state);
        }
        long middle = same + (changed - same) / 2;
        return stateAt(
                operations,
                middle,
                found -> isAsRead(found, read)
                        ? search(operations, read, middle, changed, state)
                        : search(operations, read, same, middle, found));
    }

    private static boolean isAsRead(Optional<KeyValue> state, KeyValue read) {
        return state.isPresent() && state.get().modRevision() == read.modRevision();
    }

    private Steps<Boolean> stateAt(
            KvOperations operations, long revision, Function<Optional<KeyValue>, Steps<Boolean>> then) {
        Get get = Get.range(KeyRange.key(key)).atRevision(revision);
        return ofHistory(operations.get(get), result -> then.apply(result.first()));
    }

    private <T> Steps<Boolean> ofHistory(ApiCall<T> call, Function<T, Steps<Boolean>> then) {
        Steps<T> read = options -> {
            try {
                return call.start(options);
            } catch (IllegalStateException closed) { // That would say that nothing was sent.
                return CompletableFuture.failedFuture(inDoubt("the client was closed", closed));
            }
        };
        return read.then(then, failure -> {
            throw inDoubt("the history of " + key + " cannot be read", failure);
        });
    }

    /** Decides by the first change. Only a change that this transaction cannot have made proves anything. */
    private Steps<Boolean> judge(Optional<KeyValue> change) {
        requireOthers(change);
        return Steps.done(false);
    }

    private void requireOthers(Optional<KeyValue> change) {
        boolean isOurs = put.isPresent()
                ? change.filter(entry -> isWrittenBy(put.get(), entry)).isPresent()
                : change.isEmpty();
        if (isOurs) {
            throw inDoubt(key + " has changed as this call changes it, which another client may have done");
        }
    }

    /**
     * Proves that the transaction has not created its key in these revisions, or fails. A key that was missing before
     * and after them shows nothing of what happened in between, so this reads each revision.
     */
    Steps<Boolean> proveNotCreated(KvOperations operations, long first, long last) {
        if (first > last) {
            return Steps.done(false);
        }
        Get[] creations = LongStream.rangeClosed(first, last)
                .limit(MAX_READS)
                .mapToObj(revision ->
                        Get.range(KeyRange.key(key)).atRevision(revision).createdBetween(revision, revision))
                .toArray(Get[]::new);
        return ofHistory(operations.read(creations), read -> {
            read.results().forEach(found -> requireOthers(((Get.Result) found).first()));
            return proveNotCreated(operations, first + creations.length, last);
        });
    }

    private static boolean isWrittenBy(Put put, KeyValue entry) {
        return entry.valueBytes().equals(put.valueBytes()) && (put.keepsLease() || entry.leaseId() == put.leaseId());
    }

    private ClusterException inDoubt(String why, RuntimeException failure) {
        ClusterException inDoubt = inDoubt(why);
        inDoubt.addSuppressed(failure);
        return inDoubt;
    }

    private ClusterException inDoubt(String why) {
        return new ClusterException(
                txn + " may have been applied: an attempt was not answered, and " + why + "; exactlyOnce() avoids this",
                List.of(),
                Outcome.UNKNOWN);
    }
}
