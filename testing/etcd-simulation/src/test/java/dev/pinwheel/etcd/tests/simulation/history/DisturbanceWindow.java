package dev.pinwheel.etcd.tests.simulation.history;

import dev.pinwheel.etcd.tests.simulation.history.Disturbance.Kind;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Collects the disturbances that affected a client during an interval, and estimates how long they delayed it. */
public record DisturbanceWindow(List<Disturbance> disturbances, Duration from, Duration to) {
    /** How long a notification or a lock handover may take on a healthy cluster. */
    public static final Duration SOON = Duration.ofSeconds(3);

    /** How long a client waits for a leader election. A longer period without a leader is treated as an outage. */
    private static final Duration ELECTION = Duration.ofMillis(2050);

    private static final Duration FAILURE = Duration.ofSeconds(1);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    /** How long after a disturbance the client may still be backing off, or resolving a write's outcome. */
    private static final Duration AFTER_EFFECTS = Duration.ofSeconds(3);

    /** How long streams and leases may take to recover. The backoff before a new lease grant can reach 6.4 s. */
    private static final Duration COMEBACK = Duration.ofSeconds(10);

    /** How long a client may wait before replacing a silent stream, if earlier streams also went silent (V2.4). */
    static final Duration SILENT_STREAM = Duration.ofSeconds(35);

    /**
     * Returns the disturbances that affected the client during the interval. The window is empty if the interval starts
     * after recovery, even if permanent faults remain.
     */
    public static DisturbanceWindow of(Journal journal, String client, Duration from, Duration to) {
        return new DisturbanceWindow(
                journal.disturbances.stream()
                        .filter(_ -> journal.recovered.isAfter(from))
                        .filter(one -> one.affects(client, from.minus(afterEffectsOf(one)), to))
                        .toList(),
                from,
                to);
    }

    public static DisturbanceWindow of(Journal journal, Call call) {
        return of(journal, call.client, call.start.time(), call.end.time());
    }

    /** Returns the deadline for the client to react to an event at {@code time}. Disturbances extend the deadline. */
    public static Duration dueAfter(Journal journal, String client, Duration time) {
        Duration due = time.plus(SOON);
        for (Disturbance one : journal.disturbances.stream()
                .sorted(Comparator.comparing(Disturbance::from))
                .toList()) {
            if (one.affects(client, Duration.ZERO, due)) {
                due = max(due, one.to().plus(one.kind() == Kind.SILENT_ATTEMPT ? SILENT_STREAM : COMEBACK));
            }
        }
        return min(due, max(time.plus(SOON), journal.recovered.time())).plus(journal.slack);
    }

    public boolean isEmpty() {
        return disturbances.isEmpty();
    }

    public boolean has(Kind kind) {
        return ofKind(kind).findAny().isPresent();
    }

    public long setbacks() {
        return disturbances.stream().filter(Disturbance::isSetback).count();
    }

    /**
     * Returns whether the window contains just one request, connection or member fault. A short leader election caused
     * by that fault doesn't count separately.
     */
    public boolean isOneFault() {
        return haveOneCause(disturbances) && !hasOutage();
    }

    /**
     * Returns whether the disturbances all stem from one simple fault. For example, a leader failure is recorded as
     * both a member fault and an election, with the same start time.
     */
    static boolean haveOneCause(List<Disturbance> disturbances) {
        long members = disturbances.stream()
                .filter(one -> one.kind() == Kind.FAULTY_MEMBER)
                .count();
        return members <= 1
                && disturbances.stream().allMatch(Disturbance::isSetback)
                && disturbances.stream().map(Disturbance::from).distinct().count() == 1;
    }

    /** Returns whether the cluster has lacked a leader for longer than an election takes. */
    private boolean hasOutage() {
        return ofKind(Kind.NO_LEADER).anyMatch(one -> one.length().compareTo(ELECTION) > 0);
    }

    /** Returns whether each round trip takes hundreds of milliseconds. */
    boolean hasSlowResponses() {
        return ofKind(Kind.SLOW).anyMatch(DisturbanceWindow::isLatency);
    }

    /** Returns whether the slowness comes from network latency, rather than from a slow login or a busy link. */
    private static boolean isLatency(Disturbance slow) {
        return slow.name().equals("SLOW_RESPONSES");
    }

    /** Returns whether the estimated total delay from all disturbances exceeds {@code time}. */
    public boolean costsMoreThan(Duration time) {
        Duration cost = disturbances.stream().map(this::costOf).reduce(Duration.ZERO, Duration::plus);
        return !cost.isZero() && cost.compareTo(time) > 0;
    }

    private Duration costOf(Disturbance one) {
        Duration overlap = max(Duration.ZERO, min(to, one.to()).minus(max(from, one.from())));
        return switch (one.kind()) {
            case FAILED_ATTEMPT -> FAILURE;
            case SILENT_ATTEMPT, SILENT_CONNECTION, FAULTY_MEMBER, OVERLOAD -> RESPONSE_TIMEOUT;
            case NO_LEADER -> one.length().compareTo(ELECTION) > 0 ? overlap.plus(AFTER_EFFECTS) : costOfElection(one);
            case UNREACHABLE, PAUSE -> overlap.plus(AFTER_EFFECTS);
            case SILENT_LOGIN -> overlap;
            case SLOW -> isLatency(one) ? RESPONSE_TIMEOUT : overlap.plus(roundTripsOf(one, overlap));
            case GOAWAYS, WRONG_CLUSTER, EXPIRED_TOKENS, NO_SPACE, NO_RIGHTS, SLOW_DISK, OTHER -> Duration.ZERO;
        };
    }

    /** A login also costs three round trips of up to 100 ms: the rejected request, the login and the retry. */
    private static Duration roundTripsOf(Disturbance slow, Duration overlap) {
        return slow.name().equals("SLOW_LOGIN") && !overlap.isZero() ? Duration.ofMillis(300) : Duration.ZERO;
    }

    /**
     * Estimates the delay from a leader election. If a member fault caused the election, it adds little, because the
     * client fails over while the election is running.
     */
    private Duration costOfElection(Disturbance election) {
        boolean followsFault =
                ofKind(Kind.FAULTY_MEMBER).anyMatch(one -> one.from().equals(election.from()));
        return followsFault ? FAILURE : max(FAILURE, election.length());
    }

    private Stream<Disturbance> ofKind(Kind kind) {
        return disturbances.stream().filter(one -> one.kind() == kind);
    }

    private static Duration afterEffectsOf(Disturbance one) {
        return switch (one.kind()) {
            case FAILED_ATTEMPT, NO_SPACE, PAUSE, OVERLOAD, GOAWAYS -> FAILURE;
            default -> AFTER_EFFECTS;
        };
    }

    public static Duration max(Duration one, Duration other) {
        return Collections.max(List.of(one, other));
    }

    public static Duration min(Duration one, Duration other) {
        return Collections.min(List.of(one, other));
    }

    @Override
    public String toString() {
        return "faults and delays: " + disturbances;
    }
}
