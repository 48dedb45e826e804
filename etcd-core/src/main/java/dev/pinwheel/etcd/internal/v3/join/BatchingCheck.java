package dev.pinwheel.etcd.internal.v3.join;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.engine.CallContext;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Purpose;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.failover.BackOff;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.v3.MemberCalls;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.lang.module.ModuleDescriptor.Version;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Finds out whether gets may be batched without {@code joined()} (K8.3). A member has to report etcd 3.6 or later, and
 * to accept a transaction, which a gateway may not. No get waits for the check. Thread-safe.
 */
final class BatchingCheck {
    /**
     * A cancelled read-only transaction can crash etcd 3.5.0 to 3.5.6. One address can hide several members, but if one
     * runs 3.6, etcd's upgrade guide requires 3.5.20 or later on the others.
     */
    private static final Version MIN_VERSION = Version.parse("3.6.0");

    /**
     * The time after a failed batch until the next check, and the check's deadline. It outlasts a failover, and makes
     * the cost of a batch that keeps failing negligible.
     */
    private static final Duration PAUSE = Duration.ofSeconds(5);

    /** Spaces out unanswered checks, because a gateway may close the connection at each, which disturbs other calls. */
    private static final BackOff RECHECKS = new BackOff(PAUSE, Duration.ofMinutes(10));

    private enum Verdict {
        UNKNOWN,
        PASSED,
        FAILED
    }

    /**
     * What the client knows.
     *
     * @param cluster the number of times that the endpoints or the cluster had changed when the check started
     * @param nextCheckAt when an unknown verdict may be checked again
     * @param checks how many checks have started since the last verdict
     */
    private record State(int cluster, Verdict verdict, long nextCheckAt, int checks) {}

    private final Calls calls;
    private final CallContext context;
    private final AtomicReference<State> state = new AtomicReference<>(new State(-1, Verdict.UNKNOWN, 0, 0));
    private volatile int lastPassedCluster = -1;

    BatchingCheck(Calls calls) {
        this.calls = calls;
        this.context = calls.context();
    }

    boolean hasPassed() {
        State known = requireNonNull(state.get());
        return known.verdict() == Verdict.PASSED && known.cluster() == cluster();
    }

    /**
     * Returns whether the endpoints or the cluster have changed since a check last passed. Unlike {@link #hasPassed},
     * this ignores a pause, which must not restart the batches that are already running.
     */
    boolean hasClusterChanged() {
        return lastPassedCluster != cluster();
    }

    /** Returns whether enough calls are running for batching to help. */
    boolean hasManyCalls() {
        return context.shared().callLimit().calls() >= JoinRules.DEFAULT_GETS.fewCalls();
    }

    /** Starts a check if there is no verdict, and {@link #hasManyCalls}. */
    void startIfNeeded() {
        if (!hasManyCalls()) {
            return;
        }
        State known = requireNonNull(state.get());
        int cluster = cluster();
        boolean isDue = known.cluster() != cluster
                || (known.verdict() == Verdict.UNKNOWN && calls.runtime().nanoTime() - known.nextCheckAt() >= 0);
        // Wait for the endpoints' vote (C10), or the client would adopt the cluster of the member that it checks.
        if (!isDue || !context.prepare().isDone()) {
            return;
        }
        int checks = known.cluster() == cluster ? known.checks() + 1 : 1;
        State checking = new State(cluster, Verdict.UNKNOWN, after(RECHECKS.pause(checks)), checks);
        if (state.compareAndSet(known, checking)) {
            Calls probes = calls.only(context.ringHolder().current().first(), Purpose.MONITOR_PROBE_AS_USER);
            Futures.whenDone(probes.within(PAUSE).startInBackground(check()), (isSafe, failure) -> {
                // Of all errors, only a denial is final. The others may come from a proxy, and end with an outage.
                if (failure == null || Refusals.is(failure, Reason.PERMISSION_DENIED)) {
                    onVerdict(checking, failure == null && isSafe ? Verdict.PASSED : Verdict.FAILED);
                }
            });
        }
    }

    private void onVerdict(State checking, Verdict verdict) {
        if (verdict == Verdict.PASSED && checking.cluster() == cluster()) {
            lastPassedCluster = checking.cluster();
        }
        state.compareAndSet(checking, new State(checking.cluster(), verdict, 0, 0));
    }

    private static Steps<Boolean> check() {
        return MemberCalls.status(CallKind.LOCAL_READ, "a probe")
                .then(status -> Version.parse(status.version()).compareTo(MIN_VERSION) < 0
                        ? Steps.done(false)
                        : KvOperations.of("").commit(Txn.when()).map(_ -> true));
    }

    /** Stops batching until another check has passed, because the next batches may well fail too. */
    void onBatchFailed() {
        long nextCheckAt = after(PAUSE);
        state.updateAndGet(known -> known.verdict() == Verdict.PASSED
                ? new State(known.cluster(), Verdict.UNKNOWN, nextCheckAt, 0)
                : known);
    }

    private long after(Duration pause) {
        return calls.runtime().nanoTime() + pause.toNanos();
    }

    private int cluster() {
        return context.shared().clusterIdentity().known().changes();
    }
}
