package dev.pinwheel.etcd.internal.cluster;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EndpointHealth;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.BackgroundWork;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.failover.BackOff;
import dev.pinwheel.etcd.internal.failover.Probe;
import dev.pinwheel.etcd.internal.protocol.Protocol;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Durations;
import dev.pinwheel.etcd.internal.runtime.Pauses;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Implements one {@code awaitAvailable} call (C11). It repeatedly sends the quorum probe's request as an ordinary call,
 * because a call also authenticates, looks up new addresses, and pins the endpoint that responds. Not thread-safe.
 */
public final class QuorumWait {
    private static final BackOff PAUSES = new BackOff(Duration.ofMillis(100), Duration.ofSeconds(1));

    private final Calls calls;
    private final Deadline deadline;
    private String reason = "";

    /** Starts the {@code atMost} timeout immediately. */
    public QuorumWait(Calls calls, Duration atMost) {
        Durations.requirePositive("atMost", atMost, "Use health() to check once without waiting");
        this.calls = calls;
        this.deadline = Deadline.in(calls.runtime(), atMost);
    }

    /** Returns when a quorum has answered. */
    public void await() {
        for (int failures = 1; !isAnswered(); failures++) {
            calls.await(pause(Durations.min(PAUSES.pause(failures), deadline.left())));
            if (deadline.left().isZero()) {
                throw new DeadlineExceededException(
                        "etcd was not available within " + Durations.text(deadline.allowed()) + ": " + reason,
                        Outcome.NOT_APPLIED);
            }
        }
    }

    private boolean isAnswered() {
        Protocol protocol = calls.context().protocol();
        ApiCall<EndpointHealth> probe =
                new ApiCall<>(protocol.probe(Probe.QUORUM), (_, response) -> protocol.health(response));
        Deadline until = calls.newDeadline()
                .filter(usual -> usual.allowed().compareTo(deadline.left()) < 0)
                .orElse(deadline);
        try {
            EndpointHealth health = calls.await(context -> probe.start(context.withDeadline(Optional.of(until))));
            reason = health.endpoint() + ": " + health.description();
            return health.isHealthy();
        } catch (CallCancelledException cancelled) {
            throw cancelled;
        } catch (EtcdException failure) {
            if (failure instanceof RefusedException refused && refused.reason() != RefusedException.Reason.OTHER) {
                throw failure; // For example, a wrong password. OTHER is retried: a proxy may be starting up.
            }
            if (reason.isEmpty() || !deadline.left().isZero()) { // Prefer an earlier reason to the final timeout.
                reason = String.valueOf(failure.getMessage());
            }
            return false;
        }
    }

    private Steps<Boolean> pause(Duration time) {
        Pauses pauses = calls.context().environment().pauses();
        return BackgroundWork.of(
                "awaitAvailable",
                () -> pauses.completeAfter(time, new CompletableFuture<>(), true),
                Outcome.NOT_APPLIED);
    }
}
