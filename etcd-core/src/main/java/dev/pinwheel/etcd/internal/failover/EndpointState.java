package dev.pinwheel.etcd.internal.failover;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * What the client knows about the health of one endpoint. Decides when to send which probe, and what follows from its
 * result (F13).
 *
 * <p>Immutable, without I/O or clock. Times are readings of one monotonic clock in nanoseconds. The endpoint monitor
 * carries out the {@link Action} of each {@link Step}. It calls {@link #woken} after a wait, {@link #probed} after a
 * probe, and {@link #settled} when it has acted on the result.
 *
 * @param interval the time between two quorum probes, or between two probes of a suspect, in nanoseconds
 * @param probes counts the probes, to recognise a wait that began before the last one
 * @param unanswered how many liveness probes have failed in a row
 * @param wasQuorumLate whether the last quorum probe was late
 * @param suspectedBy the probe that made the endpoint suspect; empty if it is not suspect
 * @param probedAt when the last liveness probe ended
 * @param livenessDue when the next liveness probe may begin
 * @param quorumDue when the next quorum probe may begin
 */
public record EndpointState(
        ProbeSettings settings,
        long interval,
        Phase phase,
        long probes,
        int unanswered,
        boolean wasQuorumLate,
        Optional<Probe> suspectedBy,
        long probedAt,
        long livenessDue,
        long quorumDue) {
    static final Duration LIVENESS_INTERVAL = Duration.ofSeconds(1);

    /** Limits the probes of an endpoint that works, however soon its calls count as waiting. */
    private static final Duration MIN_PAUSE = Duration.ofMillis(250);

    /** A pause of this process can make one probe fail, but not the next. */
    private static final int FAILURES_OF_A_STOPPED_MEMBER = 2;

    /** If the leader has stopped, no member answers a probe of v3 until the election. So many probes outlast that. */
    private static final int MAX_FAILURES_WITHOUT_PAUSE = 10;

    /** What the monitor is doing. */
    public enum Phase {
        IDLE,
        WAITING,
        PROBING
    }

    /** How the client uses the endpoint: the reasons to probe it. */
    public enum Use {
        /** Calls have been waiting for a response for some time. */
        WAITING_CALLS,
        /** Long-lived exchanges are open there. */
        OPEN_STREAMS,
        /** It has just answered a plain read, which a member answers even if it is isolated. */
        PLAIN_READ,
        /** It is suspect, and the client uses other endpoints. */
        SUSPECT;

        /** Whether this use lasts, so that the endpoint has to be probed again and again. */
        private boolean lasts() {
            return this == WAITING_CALLS || this == OPEN_STREAMS;
        }
    }

    /** What to do next. */
    public sealed interface Action {
        /** Nothing. */
        record None() implements Action {}

        /** Send a probe, and report its result. */
        record Send(Probe probe) implements Action {}

        /** Wait, and report the end of the wait. */
        record Wait(Duration time, long probes) implements Action {}

        /** The probe has shown nothing new: report that the next one may begin. */
        record Settle() implements Action {}

        /** Trust the endpoint again, which has answered this probe. */
        record Trust(Probe answered) implements Action {}

        /**
         * Leave the endpoint if another one responds: it has stopped. If none does, the fault may be in this process.
         */
        record LeaveIfOthersRespond() implements Action {}

        /** Leave the endpoint, which is known to have stopped. */
        record LeaveStopped() implements Action {}

        /** Leave the endpoint if another one is healthy: it is cut off from the cluster. */
        record LeaveIsolated() implements Action {}
    }

    /** The next state, and what to do. */
    public record Step(EndpointState next, Action action) {}

    /** The state of an endpoint that was not probed yet. */
    public static EndpointState first(ProbeSettings settings, RandomGenerator random, long now) {
        long interval = settings.drawInterval(random).toNanos();
        return new EndpointState(
                settings, interval, Phase.IDLE, 0, 0, false, Optional.empty(), now, now, now + interval);
    }

    /** Decides whether these uses are a reason to probe the endpoint. */
    public Step used(Set<Use> uses, long now) {
        if (phase == Phase.PROBING) {
            return doing(new Action.None());
        }
        if (unanswered >= FAILURES_OF_A_STOPPED_MEMBER && uses.stream().noneMatch(Use::lasts)) {
            return with(phase, 0, livenessDue, quorumDue).used(uses, now); // They say nothing about the next use.
        }
        if ((unanswered > 0 && unanswered < MAX_FAILURES_WITHOUT_PAUSE) || isLivenessDue(uses, now)) {
            return probing(Probe.LIVENESS, quorumDue);
        }
        if (isQuorumDue(uses, now)) {
            return probing(Probe.QUORUM, now + interval);
        }
        EndpointState next = isQuorumDue(now) ? with(phase, unanswered, livenessDue, now + interval) : this;
        return phase == Phase.WAITING || uses.stream().noneMatch(Use::lasts)
                ? next.doing(new Action.None())
                : next.waiting(next.untilDue(uses, now));
    }

    /**
     * One more call waits for the endpoint. The member may have stopped just after its last probe, so the next one
     * follows that after {@link ProbeSettings#livenessAfter}, at least 250 ms, and not after the usual pause.
     */
    public Step callWaits(Set<Use> uses, long now) {
        Duration pause = Collections.max(List.of(settings.livenessAfter(), MIN_PAUSE));
        boolean isSooner = pause.compareTo(Duration.ofNanos(livenessDue - probedAt)) < 0;
        return isSooner && phase != Phase.PROBING && unanswered == 0 && suspectedBy.isEmpty()
                ? with(Phase.IDLE, 0, probedAt + pause.toNanos(), quorumDue).used(uses, now)
                : used(uses, now);
    }

    /** A long-lived exchange has opened. Its head shows that the endpoint works, so the first probe can wait. */
    public Step streamOpened() {
        return phase == Phase.IDLE
                ? waiting(settings.hasLivenessProbes() ? LIVENESS_INTERVAL : settings.quorumInterval())
                : doing(new Action.None());
    }

    /** A wait has ended. Does nothing if a probe has begun since the wait began. */
    public Step woken(long probesBefore, Set<Use> uses, long now) {
        return phase == Phase.WAITING && probes == probesBefore ? settled(uses, now) : doing(new Action.None());
    }

    /** A probe has ended. */
    public Step probed(Probe probe, Probe.Result result, long now) {
        Action action = actionAfter(probe, result);
        boolean isNothingNew = action instanceof Action.Settle;
        if (probe == Probe.QUORUM) {
            return withQuorumLate(result == Probe.Result.LATE && isNothingNew).doing(action);
        }
        int least = isNothingNew ? 1 : FAILURES_OF_A_STOPPED_MEMBER; // A suspect needs no second probe.
        int failures = result == Probe.Result.SILENT ? Math.max(least, unanswered + 1) : 0;
        long pause = isNothingNew || action instanceof Action.Trust ? LIVENESS_INTERVAL.toNanos() : interval;
        return new EndpointState(
                        settings,
                        interval,
                        phase,
                        probes,
                        failures,
                        wasQuorumLate,
                        suspectedBy,
                        now,
                        now + pause,
                        quorumDue)
                .doing(action);
    }

    private Action actionAfter(Probe probe, Probe.Result result) {
        boolean isFailure = switch (result) {
            case UNHEALTHY -> true;
            case SILENT -> probe == Probe.QUORUM || suspectedBy.isPresent() || isStopped();
            case LATE -> probe == Probe.QUORUM && wasQuorumLate;
            case HEALTHY, INCONCLUSIVE -> false;
        };
        if (!isFailure) {
            boolean isRecovery = result == Probe.Result.HEALTHY && suspectedBy.equals(Optional.of(probe));
            return isRecovery ? new Action.Trust(probe) : new Action.Settle();
        }
        if (probe == Probe.QUORUM || result == Probe.Result.UNHEALTHY) {
            return new Action.LeaveIsolated();
        }
        return suspectedBy.isPresent() ? new Action.LeaveStopped() : new Action.LeaveIfOthersRespond();
    }

    private boolean isStopped() {
        return unanswered + 1 >= FAILURES_OF_A_STOPPED_MEMBER;
    }

    /** The monitor has done what had to be done, so the next probe may begin. */
    public Step settled(Set<Use> uses, long now) {
        return with(Phase.IDLE, unanswered, livenessDue, quorumDue).used(uses, now);
    }

    /** The endpoint has become suspect by this probe, unless it already was. */
    public EndpointState suspected(Probe by) {
        return suspectedBy.isPresent() ? this : withSuspicion(Optional.of(by));
    }

    /** The endpoint is no longer suspect. */
    public EndpointState trusted() {
        return suspectedBy.isEmpty() ? this : withSuspicion(Optional.empty()).with(phase, 0, livenessDue, quorumDue);
    }

    /** The endpoint works after all. Perhaps it has only said that it lost the cluster, so probe it at once. */
    public EndpointState responded(long now) {
        return with(phase, unanswered, now, now);
    }

    /** Whether a plain read that was answered now is a reason for a quorum probe. */
    public boolean isQuorumDue(long now) {
        return now - quorumDue >= 0;
    }

    private boolean isLivenessDue(Set<Use> uses, long now) {
        boolean isUsed = uses.stream().anyMatch(Use::lasts);
        boolean isWanted = (settings.hasLivenessProbes() && isUsed) || isRetry(uses, Probe.LIVENESS);
        return isWanted && now - livenessDue >= 0;
    }

    private boolean isQuorumDue(Set<Use> uses, long now) {
        boolean isWanted =
                uses.contains(Use.PLAIN_READ) || uses.contains(Use.OPEN_STREAMS) || isRetry(uses, Probe.QUORUM);
        return settings.hasQuorumProbes() && isWanted && isQuorumDue(now);
    }

    private boolean isRetry(Set<Use> uses, Probe probe) {
        return uses.contains(Use.SUSPECT) && suspectedBy.equals(Optional.of(probe));
    }

    private Duration untilDue(Set<Use> uses, long now) {
        long toLiveness = settings.hasLivenessProbes() ? livenessDue - now : Long.MAX_VALUE;
        boolean needsQuorum = settings.hasQuorumProbes() && uses.contains(Use.OPEN_STREAMS);
        return Duration.ofNanos(Math.max(0, Math.min(toLiveness, needsQuorum ? quorumDue - now : Long.MAX_VALUE)));
    }

    private Step doing(Action action) {
        return new Step(this, action);
    }

    private Step probing(Probe probe, long nextQuorum) {
        return new EndpointState(
                        settings,
                        interval,
                        Phase.PROBING,
                        probes + 1,
                        unanswered,
                        wasQuorumLate,
                        suspectedBy,
                        probedAt,
                        livenessDue,
                        nextQuorum)
                .doing(new Action.Send(probe));
    }

    private Step waiting(Duration time) {
        return with(Phase.WAITING, unanswered, livenessDue, quorumDue).doing(new Action.Wait(time, probes));
    }

    private EndpointState with(Phase nextPhase, int nextUnanswered, long nextLiveness, long nextQuorum) {
        return new EndpointState(
                settings,
                interval,
                nextPhase,
                probes,
                nextUnanswered,
                wasQuorumLate,
                suspectedBy,
                probedAt,
                nextLiveness,
                nextQuorum);
    }

    private EndpointState withQuorumLate(boolean isLate) {
        return new EndpointState(
                settings, interval, phase, probes, unanswered, isLate, suspectedBy, probedAt, livenessDue, quorumDue);
    }

    private EndpointState withSuspicion(Optional<Probe> by) {
        return new EndpointState(
                settings, interval, phase, probes, unanswered, wasQuorumLate, by, probedAt, livenessDue, quorumDue);
    }
}
