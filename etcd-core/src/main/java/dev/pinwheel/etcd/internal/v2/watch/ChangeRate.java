package dev.pinwheel.etcd.internal.v2.watch;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Estimates how fast the store is changing, which limits how long a poll may stay open.
 *
 * @param index the store's index at the last measurement; negative before the first
 * @param at the time of the last measurement
 * @param pollTime how long {@link #CHANGES} changes take at the measured rate
 * @param window the time until the next measurement. It grows slowly, because a short lull does not mean that the store
 *     will stay quiet
 */
record ChangeRate(long index, Duration at, Duration pollTime, Duration window) {
    /**
     * How far the store's index may advance during one poll. A member keeps only the last 1,000 changes, and a poll may
     * have to ask for changes from as far back as the start of the poll before last.
     */
    static final long CHANGES = 250;

    /** How long a poll must stay silent before its silence counts as evidence that there is no event. */
    static final Duration MIN_POLL_TIME = Duration.ofMillis(250);

    /** The longest that a poll may stay open. Many proxies close connections after 60 s of inactivity. */
    static final Duration MAX_POLL_TIME = Duration.ofSeconds(55);

    private static final Duration MAX_WINDOW = Duration.ofSeconds(10);

    static ChangeRate unknown() {
        return new ChangeRate(-1, Duration.ZERO, MAX_POLL_TIME, Duration.ofSeconds(1));
    }

    /**
     * Updates the estimate with an index reported by a member. The new rate applies immediately if it makes
     * {@code pollTime} shorter than the window, and otherwise once the window is over.
     */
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

    /**
     * Returns whether {@code passed} covers the window, allowing for the quarter that {@link #withJitter} may subtract.
     */
    boolean isOver(Duration passed) {
        return passed.compareTo(window.multipliedBy(3).dividedBy(4)) >= 0;
    }

    /** Shortens {@code time} randomly by up to a quarter, so that watches do not all act at the same moment. */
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
