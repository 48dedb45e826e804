package dev.pinwheel.etcd.internal.v3.join;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.engine.CallContext;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Purpose;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.v3.MemberCalls;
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
     * The time after a failed batch or an unanswered check until the next check, and the check's deadline. It outlasts
     * a failover, and makes the cost of a batch that keeps failing negligible.
     */
    private static final Duration PAUSE = Duration.ofSeconds(5);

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
     */
    private record State(int cluster, Verdict verdict, long nextCheckAt) {}

    private final Calls calls;
    private final CallContext context;
    private final AtomicReference<State> state = new AtomicReference<>(new State(-1, Verdict.UNKNOWN, 0));

    BatchingCheck(Calls calls) {
        this.calls = calls;
        this.context = calls.context();
    }

    boolean hasPassed() {
        State known = requireNonNull(state.get());
        return known.verdict() == Verdict.PASSED && known.cluster() == cluster();
    }

    /** Starts a check if there is no verdict, and enough calls are running for batching to help. */
    void startIfNeeded() {
        if (context.shared().callLimit().calls() < JoinRules.DEFAULT_GETS.fewCalls()) {
            return;
        }
        State known = requireNonNull(state.get());
        State checking = unknown();
        boolean isDue = known.cluster() != checking.cluster()
                || (known.verdict() == Verdict.UNKNOWN && calls.runtime().nanoTime() - known.nextCheckAt() >= 0);
        if (isDue && state.compareAndSet(known, checking)) {
            Calls probes = calls.only(context.ringHolder().current().first(), Purpose.MONITOR_PROBE_AS_USER);
            Futures.whenDone(probes.within(PAUSE).startInBackground(check()), (isSafe, failure) -> {
                if (failure == null
                        || failure instanceof RefusedException
                        || failure instanceof InvalidResponseException) {
                    Verdict verdict = failure == null && isSafe ? Verdict.PASSED : Verdict.FAILED;
                    state.compareAndSet(checking, new State(checking.cluster(), verdict, 0));
                }
            });
        }
    }

    private static Steps<Boolean> check() {
        return MemberCalls.status(CallKind.LOCAL_READ, "a probe")
                .then(status -> Version.parse(status.version()).compareTo(MIN_VERSION) < 0
                        ? Steps.done(false)
                        : KvOperations.of("").commit(Txn.when()).map(result -> true));
    }

    /** Stops batching until another check has passed, because the next batches may well fail too. */
    void onBatchFailed() {
        State paused = unknown();
        state.updateAndGet(known -> known.verdict() == Verdict.PASSED ? paused : known);
    }

    private State unknown() {
        return new State(cluster(), Verdict.UNKNOWN, calls.runtime().nanoTime() + PAUSE.toNanos());
    }

    private int cluster() {
        return context.shared().clusterIdentity().known().changes();
    }
}
