package dev.pinwheel.etcd.internal.v2.watch;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * How fast the store changes, and so how long a poll may be open.
 *
 * @param index the store's index when the rate was measured last; negative before the first time
 * @param at when that was
 * @param pollTime the time in which {@link #CHANGES} changes happen at that rate
 * @param window the time until the rate has to be measured again. It grows slowly, because a pause does not show that
 *     the store has become quiet.
 */
record ChangeRate(long index, Duration at, Duration pollTime, Duration window) {
    /**
     * How many changes may pass while a poll is open. A member remembers 1,000, and a poll may have to ask for changes
     * that were new when the poll before the last began.
     */
    static final long CHANGES = 250;

    /** The least time that a poll has to be silent before that counts. */
    static final Duration MIN_POLL_TIME = Duration.ofMillis(250);

    /** The most that a poll may be open: many proxies end connections that are silent for 60 s. */
    static final Duration MAX_POLL_TIME = Duration.ofSeconds(55);

    private static final Duration MAX_WINDOW = Duration.ofSeconds(10);

    static ChangeRate unknown() {
        return new ChangeRate(-1, Duration.ZERO, MAX_POLL_TIME, Duration.ofSeconds(1));
    }

    /** The rate after a member has reported its index. A higher rate counts at once, a lower one after a window. */
    ChangeRate after(long reported, Duration now) {
        if (index < 0) {
            return new ChangeRate(reported, now, pollTime, window);
        }
        long changes = reported - index;
        Duration elapsed = now.minus(at);
        if (elapsed.compareTo(MIN_POLL_TIME) < 0 && changes < CHANGES) {
            return this;
        }
        Duration affordable =
                changes <= 0 ? MAX_POLL_TIME : elapsed.multipliedBy(CHANGES).dividedBy(changes);
        Duration next = longer(MIN_POLL_TIME, shorter(MAX_POLL_TIME, affordable));
        return next.compareTo(window) < 0 || isOver(elapsed)
                ? new ChangeRate(reported, now, next, shorter(shorter(next, MAX_WINDOW), window.multipliedBy(2)))
                : this;
    }

    /** Whether a window is over. */
    boolean isOver(Duration passed) {
        return passed.compareTo(window.multipliedBy(3).dividedBy(4)) >= 0;
    }

    /** The time or up to a quarter less, so that watches do not all act at the same moment. */
    static Duration withJitter(Duration time, RandomGenerator random) {
        return longer(MIN_POLL_TIME, time.minusNanos(random.nextLong(time.toNanos() / 4)));
    }

    static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? other : one;
    }
}
