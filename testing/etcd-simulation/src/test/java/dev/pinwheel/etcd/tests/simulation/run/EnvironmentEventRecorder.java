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

/** Notes in the journal what the kind of day has meant for the clients of a simulated world. */
final class EnvironmentEventRecorder {

    /** A link that is busy for less than this delays no probe beyond its time. */
    private static final Duration NOTICEABLE = Duration.ofMillis(100);

    /** Behind a link that is busy for longer, a call has too little of its deadline left. */
    private static final Duration SATURATED = Duration.ofSeconds(3);

    private EnvironmentEventRecorder() {}

    /** Runs after the script, because only then the world knows how long each hindrance has lasted. */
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

    /** A client revokes and checks up to 128 unanswered grants at once (L1.8, C10.8). Only a repetition is a loop. */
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
            case EXPIRED_TOKEN, DENIAL -> Optional.empty(); // Only a role that is away excuses a denial.
            case COMPACTED_READ -> Optional.empty();
        };
    }
}
