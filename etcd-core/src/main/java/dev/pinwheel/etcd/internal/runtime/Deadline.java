package dev.pinwheel.etcd.internal.runtime;

import java.time.Duration;

/**
 * The time by which a call must finish, including all its attempts.
 *
 * @param allowed the total time that the call was given, for messages
 * @param endsAt when the deadline expires, by {@link ClientRuntime#nanoTime}
 * @param isChosen whether the user set the deadline explicitly. If so, the call may use all of it to wait for an
 *     election (F3)
 */
public record Deadline(ClientRuntime runtime, Duration allowed, long endsAt, boolean isChosen) {
    private static final Duration MIN_SHARE = Duration.ofMillis(50);

    /** Returns a user-specified deadline, measured from now. */
    public static Deadline chosen(ClientRuntime runtime, Duration allowed) {
        return new Deadline(runtime, allowed, runtime.nanoTime() + Timer.nanos(allowed), true);
    }

    /** Returns a default or internal deadline, measured from now. */
    public static Deadline in(ClientRuntime runtime, Duration allowed) {
        return new Deadline(runtime, allowed, runtime.nanoTime() + Timer.nanos(allowed), false);
    }

    /** The time that is left, or zero. */
    public Duration left() {
        return Duration.ofNanos(Math.max(0, endsAt - runtime.nanoTime()));
    }

    public boolean hasPassed() {
        return endsAt - runtime.nanoTime() <= 0;
    }

    /** Returns an earlier deadline that reserves a tenth of the remaining time for follow-up work. */
    public Deadline withReserve() {
        return new Deadline(runtime, allowed, endsAt - left().dividedBy(10).toNanos(), false);
    }

    /**
     * The part of the remaining time that one attempt may use, so that a silent endpoint does not use all of it (F15).
     *
     * @param untried how many endpoints are left to try, this one included
     */
    public Duration share(int untried) {
        return Durations.max(MIN_SHARE, left().dividedBy(untried));
    }
}
