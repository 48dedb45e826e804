package dev.pinwheel.etcd.tests.simulation.check;

import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.tests.simulation.history.Call;
import dev.pinwheel.etcd.tests.simulation.history.Disturbance.Kind;
import dev.pinwheel.etcd.tests.simulation.history.DisturbanceWindow;
import dev.pinwheel.etcd.tests.simulation.history.Journal;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Decides where the judge demands success: before a client's first disturbance, after one simple fault if the client
 * has several endpoints, and after the recovery. Closing and waits without a limit have to outlast all faults.
 *
 * <p>If the judge objects to a failure that the contract allows, narrow these demands. Do not add an allowance.
 */
final class AllowedFailures {
    private static final Set<String> READS = Set.of(
            "get",
            "scan",
            "children",
            "mirror",
            "watch",
            "leader",
            "observe",
            "timeToLive",
            "times",
            "list",
            "sync",
            "awaitAvailable");

    private final Journal journal;
    private final Call call;

    private AllowedFailures(Journal journal, Call call) {
        this.journal = journal;
        this.call = call;
    }

    /** Returns why a call may fail, or nothing if it has to succeed. */
    static Optional<Allowance> of(Journal journal, Call call) {
        return new AllowedFailures(journal, call).find();
    }

    static boolean isRead(Call call) {
        return READS.contains(call.name);
    }

    private Optional<Allowance> find() {
        if (!call.start.isBefore(journal.recovered)) {
            return Optional.empty();
        }
        if (isClosing() || waitsWithoutLimit()) {
            return when(cannotOutlast(DisturbanceWindow.of(journal, call)), Allowance.SUCCESS_NOT_REQUIRED);
        }
        if (journal.settings.get(call.client).hasFewPermits() || isLateBehindRefusedPuts()) {
            return Optional.of(Allowance.SUCCESS_NOT_REQUIRED);
        }
        DisturbanceWindow soFar = DisturbanceWindow.of(journal, call.client, Duration.ZERO, call.end.time());
        if (soFar.isEmpty()) {
            return Optional.empty();
        }
        if (soFar.isOneFault() && journal.hasSeveralEndpoints && hasTimeToMove()) {
            return when(mayBeInDoubt(), Allowance.IN_DOUBT);
        }
        return Optional.of(Allowance.SUCCESS_NOT_REQUIRED);
    }

    private boolean isClosing() {
        return call.name.equals("close") || call.name.equals("unlock");
    }

    private boolean waitsWithoutLimit() {
        return call.limit.compareTo(Duration.ofHours(1)) >= 0 && !call.name.equals("shards");
    }

    /** A wait ends if etcd refuses it, or if the cluster has never answered its client. */
    private boolean cannotOutlast(DisturbanceWindow window) {
        if (window.has(Kind.OTHER) || window.has(Kind.NO_RIGHTS)) {
            return true;
        }
        if (isClosing() || window.isEmpty()) {
            return false;
        }
        return window.has(Kind.NO_SPACE) || !journal.wasServedBefore(call.client, call.start);
    }

    /** Each refused put makes the client send its transaction again in halves, and each half takes a round trip. */
    private boolean isLateBehindRefusedPuts() {
        return call.view.joinsPuts()
                && isLate()
                && journal.calls.stream()
                        .filter(other -> other.client.equals(call.client) && other.view.joinsPuts())
                        .anyMatch(other -> other.failure.orElse(null) instanceof RefusedException);
    }

    /**
     * Returns whether the call has its whole deadline for a failover. A try or a wait may be shorter. A joined put
     * waits for other puts, and a {@code transact} for its own work, as does the {@code next} of a sequence. An
     * exactly-once write keeps a third of its time for the outcome. The rest has no room for a login, nor for the 4 s
     * after which a dropped write is repeated.
     */
    private boolean hasTimeToMove() {
        return !call.name.startsWith("try")
                && !call.name.startsWith("await")
                && !call.name.equals("transact")
                && !call.name.equals("next")
                && !call.view.joinsPuts()
                && !(isOnce() && (journal.needsLogin || (isLate() && isNotApplied())));
    }

    private boolean isLate() {
        return call.failure.orElse(null) instanceof DeadlineExceededException;
    }

    /** The client never repeats a plain write that a member may have received. */
    private boolean mayBeInDoubt() {
        return !isRead(call) && !isOnce() && !isNotApplied();
    }

    private boolean isNotApplied() {
        return call.outcome().equals(Optional.of(Outcome.NOT_APPLIED));
    }

    /** Only calls with parts write through the view of their usage. */
    private boolean isOnce() {
        return call.view.isOnce() && !call.parts.isEmpty() && !isRead(call);
    }

    private static Optional<Allowance> when(boolean applies, Allowance allowance) {
        return applies ? Optional.of(allowance) : Optional.empty();
    }
}
