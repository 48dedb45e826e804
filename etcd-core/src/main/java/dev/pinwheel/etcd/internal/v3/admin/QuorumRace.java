package dev.pinwheel.etcd.internal.v3.admin;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.CallOptions.Purpose;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.failover.Probe;
import dev.pinwheel.etcd.internal.protocol.RequestBody;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.internal.v3.V3Names;
import dev.pinwheel.etcd.internal.v3.admin.SnapshotSources.Choice;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Finds a target that answers a read with a quorum. Each target gets a call of its own for the whole time, because one
 * call for all of them would leave slow members for a quick one that is cut off. Thread-safe.
 */
final class QuorumRace {
    /** The client's preferred target runs alone for this fraction of the time, so it usually is the only one asked. */
    private static final int HEAD_START_DIVISOR = 20;

    private final Calls calls;
    private final List<URI> targets;
    private final ApiCall<Boolean> read;
    private final Queue<EndpointFailure> failures = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Choice> result = new CompletableFuture<>();

    private QuorumRace(Calls calls, List<URI> targets) {
        RequestBody body =
                requireNonNull(calls.options().protocol().probe(Probe.QUORUM).body());
        this.calls = calls;
        this.targets = targets;
        this.read = GrpcCalls.of(V3Names.KV_RANGE, body.bytes(), CallKind.READ, SnapshotDownload.NAME, message -> true);
    }

    /** Starts a race that also waits for an election until its limit. Cancelling the result ends it. */
    static CompletableFuture<Choice> start(Calls calls, List<URI> targets, Duration limit) {
        QuorumRace race = new QuorumRace(calls.withinChosen(limit, false).asOne(), List.copyOf(targets));
        race.ask(targets.get(0));
        for (URI other : targets.subList(1, targets.size())) {
            calls.options()
                    .environment()
                    .pauses()
                    .after(limit.dividedBy(HEAD_START_DIVISOR), () -> race.ask(other))
                    .cancelWhenDone(race.result);
        }
        return race.result;
    }

    private void ask(URI target) {
        CompletableFuture<Boolean> call =
                calls.among(List.of(target), Purpose.CLUSTER).startForCaller(read, Optional.empty());
        Futures.whenDone(
                call, (passed, failure) -> ended(target, Optional.ofNullable(failure)), result::completeExceptionally);
        Futures.whenDone(result, (choice, failure) -> call.cancel(false));
    }

    /** A refusal is a failure, too, because it names no cluster. */
    private void ended(URI target, Optional<Throwable> failure) {
        if (failure.isEmpty()) {
            result.complete(new Choice.Source(target, true));
            return;
        }
        failures.add(SnapshotSources.failuresOf(target, failure.get()).get(0));
        if (failures.size() == targets.size()) {
            result.complete(new Choice.None(List.copyOf(failures)));
        }
    }
}
