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
                "E: a call fails with an exception that is not an EtcdException",
                result);
    }

    /** Compares the outcome of a write with how often the cluster has applied it. */
    static void checkOutcome(CallResult result, long applied) {
        check(
                result.failure().isPresent() || applied == 1,
                "a successful write was applied " + applied + " times",
                result);
        check(
                !result.hasOutcome(Outcome.NOT_APPLIED) || applied == 0,
                "F8: a write was applied, but reported as NOT_APPLIED",
                result);
        check(applied <= 1, "F6: a write was applied " + applied + " times", result);
    }

    static void check(boolean holds, String violation, Object subject) {
        if (!holds) {
            throw new AssertionError(violation + "\n    " + subject);
        }
    }
}
