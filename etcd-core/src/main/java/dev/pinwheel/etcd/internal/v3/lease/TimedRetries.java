package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The pauses of work that is repeated in an outage, until its deadline (F3). Not thread-safe. */
final class TimedRetries {
    private static final Duration LEAST = Duration.ofMillis(50);

    private final Calls calls;
    private final RandomGenerator random;
    private int failures;
    private @Nullable EtcdException inDoubt;

    /** Work whose deadline is that of these calls, and begins now. */
    TimedRetries(Calls calls, RandomGenerator random) {
        this.calls = calls.asOne();
        this.random = random;
    }

    /** Returns the calls for each attempt. */
    Calls calls() {
        return calls;
    }

    /** An attempt has failed. Returns how long to wait before the next one; empty if the work has failed. */
    Optional<Duration> pauseAfter(Throwable failure) {
        failures++;
        if (inDoubt == null && failure instanceof EtcdException known && known.outcome() == Outcome.UNKNOWN) {
            inDoubt = known;
        }
        Duration pause = Retries.pause(failures, random);
        Duration left = calls.newDeadline().map(Deadline::left).orElse(pause.multipliedBy(2));
        return calls.isOutage(failure) && left.compareTo(LEAST) > 0
                ? Optional.of(pause.compareTo(left.dividedBy(2)) < 0 ? pause : left.dividedBy(2))
                : Optional.empty();
    }

    /** Returns the exception for the caller. If any attempt may have been applied, it says so. */
    Throwable result(Throwable last) {
        EtcdException earlier = inDoubt;
        if (earlier == null || (last instanceof EtcdException known && known.outcome() == Outcome.UNKNOWN)) {
            return last;
        }
        earlier.addSuppressed(last);
        return earlier;
    }
}
