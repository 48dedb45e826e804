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
 * A transaction that modifies a key only if the key is unchanged since it was read. Once false, its conditions can
 * never become true again, so it is safe to retry after a lost response. If the retry's conditions fail, however, the
 * earlier attempt may be what changed the key (K3).
 *
 * @param read the previously read entry of a key that the transaction modifies
 * @param put the transaction's write to that key; empty if it deletes the key
 */
record ConditionalWrite(Txn txn, KeyValue read, Optional<Put> put) {

    /**
     * The result of the last attempt.
     *
     * @param isRepeated whether an earlier attempt got no response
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

    /** Returns the steps that commit the transaction. The result reports whether it was applied. */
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
                        .map(_ -> answer.result()));
    }

    /**
     * Proves that no earlier attempt was applied, by inspecting the key's first change since it was read. Fails with
     * outcome {@code UNKNOWN} if there is no proof.
     *
     * @param changed the last revision to inspect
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
     * Finds the key's first change by binary search over revisions.
     *
     * @param same a revision at which the key was still unchanged
     * @param changed a later revision at which it had changed
     * @param state the entry at revision {@code changed}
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
        Steps<Get.Result> history = context -> {
            try {
                return get.start(context);
            } catch (IllegalStateException closed) { // Rethrowing it would imply that nothing was sent.
                return CompletableFuture.failedFuture(inDoubt("the client was closed", closed));
            }
        };
        return history.then(result -> then.apply(result.first()), failure -> {
            throw inDoubt("the history of " + read.keyBytes() + " could not be read", failure);
        });
    }

    /**
     * Returns false if this transaction cannot have made the key's first change. Otherwise fails with outcome
     * {@code UNKNOWN}, because another client could have made an identical change.
     */
    private Steps<Boolean> requireOtherWriter(Optional<KeyValue> change) {
        boolean mayBeOurs = put.isPresent()
                ? change.filter(entry -> isWrittenBy(put.get(), entry)).isPresent()
                : change.isEmpty();
        if (mayBeOurs) {
            throw inDoubt(
                    read.keyBytes() + " shows the intended change, but another client may have made it", List.of());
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
