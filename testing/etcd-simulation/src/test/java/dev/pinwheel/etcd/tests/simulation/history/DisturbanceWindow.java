package dev.pinwheel.etcd.tests.simulation.history;

import dev.pinwheel.etcd.tests.simulation.history.Disturbance.Kind;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The disturbances that a client has met between two times, and how much of that time they may have cost it. */
public record DisturbanceWindow(List<Disturbance> disturbances, Duration from, Duration to) {
    /** How long a report or a handover may take while the cluster works. */
    public static final Duration SOON = Duration.ofSeconds(3);

    /** How long a client waits for an election. A longer time without a leader is an outage. */
    private static final Duration ELECTION = Duration.ofMillis(2050);

    private static final Duration FAILURE = Duration.ofSeconds(1);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    /** How long after a disturbance the client may still pause between attempts, or settle an earlier write. */
    private static final Duration AFTER_EFFECTS = Duration.ofSeconds(3);

    /** How long streams and leases take to come back. The pause before a new lease is up to 6.4 s. */
    private static final Duration COMEBACK = Duration.ofSeconds(10);

    /** How long a stream can be silent before its client replaces it, if that has happened before (V2.4). */
    static final Duration SILENT_STREAM = Duration.ofSeconds(35);

    /** Returns the trouble of a client. After the recovery it has none, although some faults stay. */
    public static DisturbanceWindow of(Journal journal, String client, Duration from, Duration to) {
        return new DisturbanceWindow(
                journal.disturbances.stream()
                        .filter(one -> journal.recovered.isAfter(from))
                        .filter(one -> one.meets(client, from.minus(afterEffectsOf(one)), to))
                        .toList(),
                from,
                to);
    }

    public static DisturbanceWindow of(Journal journal, Call call) {
        return of(journal, call.client, call.start.time(), call.end.time());
    }

    /** Returns by when a client must have done in the background what became possible at a time. */
    public static Duration dueAfter(Journal journal, String client, Duration time) {
        Duration due = time.plus(SOON);
        for (Disturbance one : journal.disturbances.stream()
                .sorted(Comparator.comparing(Disturbance::from))
                .toList()) {
            if (one.meets(client, Duration.ZERO, due)) {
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

    /** Returns whether all this is one fault of a request, a connection or a member, perhaps with a short election. */
    public boolean isOneFault() {
        return haveOneCause(disturbances) && !hasOutage();
    }

    /** The fault of a leader also begins an election, at the same time. */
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
        return ofKind(Kind.SLOW).anyMatch(DisturbanceWindow::isDistance);
    }

    /** Other slowness is that of a login or a busy link, and costs as much time as it lasts. */
    private static boolean isDistance(Disturbance slow) {
        return slow.name().equals("SLOW_RESPONSES");
    }

    /** Returns whether the disturbances together may have cost more than this time. */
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
            case SLOW -> isDistance(one) ? RESPONSE_TIMEOUT : overlap.plus(roundTripsOf(one, overlap));
            case GOAWAYS, STRANGER, EXPIRED_TOKENS, NO_SPACE, NO_RIGHTS, SLOW_DISK, OTHER -> Duration.ZERO;
        };
    }

    /** A login also costs three round trips of up to 100 ms: the rejected request, the login and the retry. */
    private static Duration roundTripsOf(Disturbance slow, Duration overlap) {
        return slow.name().equals("SLOW_LOGIN") && !overlap.isZero() ? Duration.ofMillis(300) : Duration.ZERO;
    }

    /** If the leader fails, the client leaves it while the others elect a new one. */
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
