package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.v3.kv.OperationResult;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.List;
import java.util.Optional;

/**
 * The result of one request in the exactly-once protocol.
 *
 * @param isRepeated whether the request may have been applied in a way that {@code observation} does not show, such as
 *     by an earlier attempt
 * @param result the results of the caller's operations
 * @param reads the results of the client's own reads: first the guard, then the locks
 * @param failure why there is no result
 */
record RequestResult(
        GuardObservation observation,
        boolean isRepeated,
        Optional<Txn.Result> result,
        List<OperationResult> reads,
        Optional<EtcdException> failure) {

    static RequestResult of(GuardObservation observation) {
        return new RequestResult(observation, false, Optional.empty(), List.of(), Optional.empty());
    }

    static RequestResult refused(RefusedException refused, boolean isRepeated) {
        GuardObservation observation = refused.reason() == Reason.OUT_OF_SPACE
                ? GuardObservation.Plain.OUT_OF_SPACE
                : GuardObservation.Plain.REFUSED;
        // "Too large" leaves the write in doubt: a proxy returns the same error if etcd applied the request but the
        // response exceeds the proxy's limit.
        boolean mayBeApplied = isRepeated || refused.reason() == Reason.TOO_LARGE;
        return new RequestResult(observation, mayBeApplied, Optional.empty(), List.of(), Optional.of(refused));
    }

    /**
     * Returns the result of a request that has failed without a response, or because a preceding login or lease grant
     * has failed.
     */
    static RequestResult failed(EtcdException failure) {
        return failure instanceof RefusedException refused // etcd rejected the login, or the guard's lease.
                ? refused(refused, refused.outcome() == Outcome.UNKNOWN)
                : new RequestResult(
                        GuardObservation.Plain.UNANSWERED, false, Optional.empty(), List.of(), Optional.of(failure));
    }

    /** Returns whether etcd does not know the request's lease, for example after a restore. */
    boolean isLeaseNotFound() {
        return failure.filter(one -> Refusals.is(one, Reason.LEASE_NOT_FOUND)).isPresent();
    }

    /** Returns whether the request was certainly not applied, because it was not sent or no member processed it. */
    boolean isNotSent() {
        return observation == GuardObservation.Plain.UNANSWERED
                && failure.filter(one -> one.outcome() == Outcome.NOT_APPLIED).isPresent();
    }
}
