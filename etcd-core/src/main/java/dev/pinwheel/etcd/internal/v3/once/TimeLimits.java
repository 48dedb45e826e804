package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.engine.CallContext;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.ColdStart;
import dev.pinwheel.etcd.internal.failover.BackOff;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.Request;
import java.time.Duration;
import java.util.Optional;

/**
 * Divides the time until a write's deadline. The first two thirds are for sending the write. The last third is for the
 * fence: the request that blocks delayed copies of the write, and shows whether one was applied.
 *
 * @param deadline the write's deadline, with {@link Deadline#allowed} reduced to the time that was left when the write
 *     started. Do not report it as the user's deadline
 */
record TimeLimits(Optional<Deadline> deadline) {
    private static final int FENCE_TIME_DIVISOR = 3;
    private static final Duration MIN_TIME = Duration.ofMillis(50);
    private static final BackOff FENCE_TIMEOUTS = new BackOff(Duration.ofSeconds(1), Duration.ofSeconds(16));
    private static final Duration MAX_READ = Duration.ofSeconds(10);
    private static final Duration MIN_GRANT = Duration.ofSeconds(4);
    private static final Duration MAX_GRANT = Duration.ofSeconds(10);

    /** Returns the limits of a write that begins now. Earlier writes may have used a part of the same deadline. */
    static TimeLimits of(Optional<Deadline> deadline) {
        return new TimeLimits(
                deadline.map(until -> new Deadline(until.runtime(), until.left(), until.endsAt(), until.isChosen())));
    }

    /**
     * Extends the default deadline of a write during a {@linkplain #isLongColdStart long cold start}. The time for
     * sending is then the whole startup timeout, as for any other call, and the time for the fence comes on top
     * (F11.1).
     */
    static CallContext withStartupTime(CallContext context) {
        if (!isLongColdStart(context)) {
            return context;
        }
        return context.withDeadline(context.deadline().map(until -> {
            boolean isDefault = !until.isChosen() && until.allowed().equals(startupTimeout(context));
            Duration left = until.left();
            return isDefault ? Deadline.in(until.runtime(), left.plus(left.dividedBy(FENCE_TIME_DIVISOR - 1))) : until;
        }));
    }

    /** Returns whether the client has had no response yet, and the user has raised the startup timeout. */
    static boolean isLongColdStart(CallContext context) {
        return context.isColdStart() && startupTimeout(context).compareTo(ColdStart.DEFAULT_TIMEOUT) > 0;
    }

    private static Duration startupTimeout(CallContext context) {
        return context.settings().timeouts().startup();
    }

    boolean isChosen() {
        return deadline.filter(Deadline::isChosen).isPresent();
    }

    /** Returns the deadline for sending the write, which leaves the last third of the time for finding its outcome. */
    Optional<Deadline> forWriting() {
        return deadline.map(until -> {
            Duration fence = until.allowed().dividedBy(FENCE_TIME_DIVISOR);
            long endsAt = until.endsAt() - Timer.nanos(fence);
            return new Deadline(until.runtime(), until.allowed().minus(fence), endsAt, until.isChosen());
        });
    }

    boolean isSendTimeOver() {
        return deadline.isPresent() && !timeToWrite(deadline.get()).isPositive();
    }

    /**
     * Returns the time left for sending the write, which is zero or negative once two thirds of the allowed time have
     * passed.
     */
    static Duration timeToWrite(Deadline until) {
        return until.left().minus(until.allowed().dividedBy(FENCE_TIME_DIVISOR));
    }

    /**
     * Returns the timeout for granting the guards' lease. It is clamped, because writes with different deadlines share
     * the grant.
     */
    Duration timeToGrant() {
        return deadline.map(TimeLimits::timeToWrite)
                .filter(time -> time.compareTo(MAX_GRANT) < 0)
                .map(time -> time.compareTo(MIN_GRANT) < 0 ? MIN_GRANT : time)
                .orElse(MAX_GRANT);
    }

    /**
     * Returns {@code calls} with the timeout for one request.
     *
     * <p>A fence starts with a short timeout, so that it moves on quickly from a partitioned member: later writes may
     * be waiting for it. The timeout grows with each retry, in case the whole cluster is slow.
     */
    Calls calls(Calls calls, Request request, int repetitions) {
        return switch (request) {
            case MAKE_GUARD, RESET_GUARD, WRITE ->
                deadline.map(until -> withinSendTime(calls, until)).orElse(calls);
            case FENCE, DELETE_GUARD -> calls.withoutWaiting().within(FENCE_TIMEOUTS.pause(repetitions + 1));
            case READ_HISTORY -> calls.withoutWaiting().within(timeToRead());
        };
    }

    /**
     * Limits a request to the time left for sending the write. If the user has set the deadline, the request may use
     * that time to wait for the election of a leader. Otherwise it waits only briefly for a leader.
     */
    private static Calls withinSendTime(Calls calls, Deadline until) {
        Duration time = atLeastMinTime(timeToWrite(until));
        return until.isChosen() ? calls.withinChosen(time, false) : calls.within(time);
    }

    /**
     * Returns the timeout for reading the history: the caller's remaining time, or {@link #MAX_READ} if the deadline
     * has passed or is not set.
     */
    private Duration timeToRead() {
        return deadline.map(Deadline::left)
                .filter(left -> !left.isZero())
                .map(TimeLimits::atLeastMinTime)
                .orElse(MAX_READ);
    }

    private static Duration atLeastMinTime(Duration time) {
        return time.compareTo(MIN_TIME) < 0 ? MIN_TIME : time;
    }
}
