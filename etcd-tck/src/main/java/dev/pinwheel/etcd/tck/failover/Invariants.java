package dev.pinwheel.etcd.tck.failover;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;

/** Checks what must be true of every call of both APIs, whatever has happened to the cluster. */
final class Invariants {
    private Invariants() {}

    static void checkFailure(CallResult result) {
        Throwable failure = result.failure().orElse(null);
        if (failure instanceof AssertionError wrongResult) {
            throw wrongResult;
        }
        check(
                failure == null || failure instanceof EtcdException,
                "E: expected a failed call to throw EtcdException, but it threw " + failure,
                result);
    }

    /** Compares the outcome of a write with how often the cluster has applied it. */
    static void checkOutcome(CallResult result, long applied) {
        check(
                result.failure().isPresent() || applied == 1,
                "expected a successful write to be applied once, but it was applied " + applied + " times",
                result);
        check(
                !result.hasOutcome(Outcome.NOT_APPLIED) || applied == 0,
                "F8: expected a write reported as NOT_APPLIED to have no effect, but it was applied",
                result);
        check(
                applied <= 1,
                "F6: expected a write to be applied at most once, but it was applied " + applied + " times",
                result);
    }

    static void check(boolean holds, String violation, Object subject) {
        if (!holds) {
            throw new AssertionError(violation + "\n    " + subject);
        }
    }
}
