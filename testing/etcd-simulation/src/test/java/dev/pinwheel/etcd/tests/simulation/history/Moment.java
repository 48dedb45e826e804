package dev.pinwheel.etcd.tests.simulation.history;

import java.time.Duration;

/** A point in a run: the virtual time, and the revision that the store had then. */
public record Moment(Duration time, long revision) {

    /** A placeholder for an event that hasn't happened. It is later than every real moment. */
    public static final Moment NEVER = new Moment(Duration.ofDays(365), Long.MAX_VALUE);

    public boolean isBefore(Moment other) {
        return isBefore(other.time);
    }

    public boolean isBefore(Duration other) {
        return time.compareTo(other) < 0;
    }

    public boolean isAfter(Duration other) {
        return time.compareTo(other) > 0;
    }

    public boolean hasCome() {
        return !equals(NEVER);
    }

    @Override
    public String toString() {
        return hasCome() ? time.toMillis() + " ms (revision " + revision + ")" : "never";
    }
}
