package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.v3.RestatedFailures;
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

/**
 * A transaction that changes a key only if the key is still as it was read. None of its conditions can become true
 * again, so it can be sent again after an attempt without a response. If a condition then fails, that attempt may have
 * been the reason (K3).
 *
 * @param read the entry of a key that the transaction changes, as it was read
 * @param put how the transaction writes that key; empty if it deletes the key
 */
record ConditionalWrite(Txn txn, KeyValue read, Optional<Put> put) {

    /**
     * How the last copy of the transaction has ended.
     *
     * @param isRepeated whether an earlier copy was not answered
     */
    private record Answer(Txn.Result result, boolean isRepeated) {}

    static ConditionalWrite putIfUnchanged(KeyValue read, Bytes value) {
        Put put = Put.of(read.keyBytes(), value).keepLease();
        Txn txn = Txn.when(Condition.unchanged(read)).then(put);
        return new ConditionalWrite(txn, read, Optional.of(put));
    }

    static ConditionalWrite deleteIfUnchanged(KeyValue read) {
        Txn txn = Txn.when(Condition.unchanged(read)).then(Delete.range(KeyRange.key(read.keyBytes())));
        return new ConditionalWrite(txn, read, Optional.empty());
    }

    /** Returns how to apply the transaction. The result says whether it wrote. */
    Steps<Txn.Result> steps(KvOperations operations) {
        ApiCall<Txn.Result> commit = operations.commitRepeatably(txn);
        ApiCall<Answer> answered = new ApiCall<>(commit.request(), (request, response) -> {
            try {
                return new Answer(commit.reader().read(request, response), response.isRepeated());
            } catch (RefusedException refused) {
                throw response.isRepeated() ? inDoubt("the retry was rejected", refused) : refused;
            }
        });
        return answered.then(answer -> answer.result().succeeded() || !answer.isRepeated()
                ? Steps.done(answer.result())
                : proveNotWritten(operations, answer.result().header().revision())
                        .map(wrote -> answer.result()));
    }

    /**
     * Looks for the first change of the key since it was read, and proves that the transaction did not write, or fails.
     *
     * @param changed the last revision to look at
     */
    private Steps<Boolean> proveNotWritten(KvOperations operations, long changed) {
        return stateAt(
                operations,
                changed,
                state -> isUnchanged(state)
                        ? Steps.done(false) // The condition of another key has failed.
                        : search(operations, read.modRevision(), changed, state));
    }

    /**
     * Halves the range of revisions until the first change is found.
     *
     * @param same a revision at which the key was still as it was read
     * @param changed a later one at which it had changed
     * @param state the entry at that later revision
     */
    private Steps<Boolean> search(KvOperations operations, long same, long changed, Optional<KeyValue> state) {
        if (state.isPresent() && state.get().createRevision() > read.createRevision()) {
            return search(operations, same, state.get().createRevision() - 1, Optional.empty());
        }
        boolean isFirst =
                changed <= same + 1 || (state.isPresent() && state.get().version() == read.version() + 1);
        if (isFirst) {
            return requireOtherWriter(state);
        }
        long middle = same + (changed - same) / 2;
        return stateAt(
                operations,
                middle,
                found -> isUnchanged(found)
                        ? search(operations, middle, changed, state)
                        : search(operations, same, middle, found));
    }

    private boolean isUnchanged(Optional<KeyValue> state) {
        return state.isPresent() && state.get().modRevision() == read.modRevision();
    }

    private Steps<Boolean> stateAt(
            KvOperations operations, long revision, Function<Optional<KeyValue>, Steps<Boolean>> then) {
        ApiCall<Get.Result> get =
                operations.get(Get.range(KeyRange.key(read.keyBytes())).atRevision(revision));
        Steps<Get.Result> history = options -> {
            try {
                return get.start(options);
            } catch (IllegalStateException closed) { // That would say that nothing was sent.
                return CompletableFuture.failedFuture(inDoubt("the client was closed", closed));
            }
        };
        return history.then(result -> then.apply(result.first()), failure -> {
            throw inDoubt("the history of " + read.keyBytes() + " could not be read", failure);
        });
    }

    /** Decides by the first change. Only a change that this transaction cannot have made proves anything. */
    private Steps<Boolean> requireOtherWriter(Optional<KeyValue> change) {
        boolean mayBeOurs = put.isPresent()
                ? change.filter(entry -> isWrittenBy(put.get(), entry)).isPresent()
                : change.isEmpty();
        if (mayBeOurs) {
            throw inDoubt(
                    read.keyBytes() + " shows the intended change, but another client may have made it",
                    List.of());
        }
        return Steps.done(false);
    }

    private static boolean isWrittenBy(Put put, KeyValue entry) {
        return entry.valueBytes().equals(put.valueBytes()) && (put.keepsLease() || entry.leaseId() == put.leaseId());
    }

    private ClusterException inDoubt(String why, RuntimeException failure) {
        ClusterException inDoubt = inDoubt(why, RestatedFailures.endpointFailuresOf(failure));
        inDoubt.addSuppressed(failure);
        return inDoubt;
    }

    private ClusterException inDoubt(String why, List<EndpointFailure> failures) {
        return new ClusterException(
                txn + " may have been applied: an attempt got no response, and " + why + "; exactlyOnce() avoids this",
                failures,
                Outcome.UNKNOWN);
    }
}
