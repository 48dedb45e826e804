package dev.pinwheel.etcd.tests.simulation.run;

import dev.pinwheel.etcd.tests.simulation.history.Disturbance;
import dev.pinwheel.etcd.tests.simulation.history.Disturbance.Kind;
import dev.pinwheel.etcd.tests.simulation.history.Journal;
import dev.pinwheel.etcd.tests.simulation.history.Observations;
import dev.pinwheel.etcd.tests.simulation.world.EnvironmentEvent;
import dev.pinwheel.etcd.tests.simulation.world.EnvironmentProfile;
import dev.pinwheel.etcd.tests.simulation.world.Request;
import dev.pinwheel.etcd.tests.simulation.world.World;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Records the delays and failures caused by the simulated environment, such as slow logins, in the journal. */
final class EnvironmentEventRecorder {

    /** Link congestion shorter than this is ignored, because it can't make a probe time out. */
    private static final Duration NOTICEABLE = Duration.ofMillis(100);

    /** Link congestion longer than this is treated as an outage, because it uses up most of a call's deadline. */
    private static final Duration SATURATED = Duration.ofSeconds(3);

    private EnvironmentEventRecorder() {}

    /** Call this after the script has finished, when the duration of every event is known. */
    static void record(World world, Journal journal) {
        if (world.options().has(EnvironmentProfile.SLOW_RESPONSES)) {
            journal.disturbances.add(new Disturbance(
                    Kind.SLOW,
                    EnvironmentProfile.SLOW_RESPONSES.name(),
                    Disturbance.ALL,
                    Duration.ZERO,
                    journal.healed.time()));
        }
        for (EnvironmentEvent one : world.trace().environmentEvents()) {
            if (one.kind() == EnvironmentEvent.Kind.COMPACTED_READ) {
                journal.note(new Observations.CompactedRead(one.client(), one.from()));
            }
            kindOf(one).ifPresent(kind -> {
                journal.hadDisruption = true;
                journal.disturbances.add(new Disturbance(kind, one.kind().name(), one.client(), one.from(), one.to()));
            });
        }
        Set<String> cleanups = new HashSet<>();
        world.requests().stream()
                .filter(request -> !isFirstCleanup(request, cleanups))
                .forEach(request -> journal.note(new Observations.RequestTime(request.client(), request.sentAt())));
    }

    /**
     * Returns whether this is the first revoke or TTL request for its lease. These are exempt from the rate limit,
     * because a client may clean up as many as 128 unanswered grants in one burst (L1.8, C10.8).
     */
    private static boolean isFirstCleanup(Request request, Set<String> seen) {
        return Set.of("Lease/LeaseRevoke", "Lease/LeaseTimeToLive").contains(request.method())
                && seen.add(request.method() + request.message().number(1));
    }

    private static Optional<Kind> kindOf(EnvironmentEvent one) {
        Duration length = one.to().minus(one.from());
        return switch (one.kind()) {
            case SLOW_LOGIN -> Optional.of(Kind.SLOW);
            case SILENT_LOGIN -> Optional.of(Kind.SILENT_LOGIN);
            case BUSY_LINK ->
                length.compareTo(NOTICEABLE) < 0
                        ? Optional.empty()
                        : Optional.of(length.compareTo(SATURATED) > 0 ? Kind.UNREACHABLE : Kind.SLOW);
            case UNANSWERED_UPLOAD -> length.compareTo(NOTICEABLE) < 0 ? Optional.empty() : Optional.of(Kind.SLOW);
            case CUT_MESSAGE -> Optional.of(Kind.FAILED_ATTEMPT);
            // A permission error is allowed only during ROLE_AWAY, which records its own disturbance.
            case EXPIRED_TOKEN, DENIAL -> Optional.empty();
            case COMPACTED_READ -> Optional.empty();
        };
    }
}
