package dev.pinwheel.etcd.tests.simulation;

import static dev.pinwheel.etcd.tests.simulation.Judge.Promise.EVERYTHING_RETURNS;

import dev.pinwheel.etcd.tests.simulation.Disturbance.Kind;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * Checks that only a lost login delays the recovery, and only if its client could not tell it from a slow one (F11.7).
 */
final class LoginRules {
    /** The recovery has waited for a login that a client sent before the faults ended. */
    record Awaited(String client, Duration sentAt) {}

    /** A client repeats a login only within this time, and only if the member answers other requests quickly. */
    private static final Duration LAST_RETRY = Duration.ofSeconds(5);

    private LoginRules() {}

    static void check(Judge judge) {
        for (Awaited login : judge.journal.notes(Awaited.class)) {
            Duration sentAt = login.sentAt();
            Trouble trouble = Trouble.of(judge.journal, login.client(), sentAt, sentAt.plus(LAST_RETRY));
            judge.require(
                    judge.allows(Allowance.LOST_LOGIN, isLost(login, trouble) && lacksQuickResponses(trouble)),
                    EVERYTHING_RETURNS,
                    "a login outlasts the faults",
                    login,
                    trouble);
        }
    }

    private static boolean isLost(Awaited login, Trouble trouble) {
        return trouble.disturbances().stream()
                .anyMatch(one -> one.kind() == Kind.SILENT_LOGIN && one.from().equals(login.sentAt()));
    }

    private static boolean lacksQuickResponses(Trouble trouble) {
        return Stream.of(Kind.SLOW, Kind.NO_LEADER, Kind.FAULTY_MEMBER, Kind.UNREACHABLE, Kind.PAUSE, Kind.OTHER)
                .anyMatch(trouble::has);
    }
}
