package dev.pinwheel.etcd.tests.simulation.history;

import java.time.Duration;

/**
 * A fault or delay that affected one client or all clients, and may have caused calls to fail.
 *
 * @param name the name of the fault or delay
 */
public record Disturbance(Kind kind, String name, String client, Duration from, Duration to) {
    /** The value of {@code client} for a disturbance that affects every client. */
    public static final String ALL = "";

    /** The value of {@code to} for a disturbance that is still in effect. */
    public static final Duration PERMANENT = Moment.NEVER.time();

    /** How a disturbance affects a client. */
    public enum Kind {
        /** A request or the client's open connections fail immediately. */
        FAILED_ATTEMPT,
        /** A request gets no response in time. */
        SILENT_ATTEMPT,
        /** Connections are dead, and the client learns that only when it uses them. */
        SILENT_CONNECTION,
        /** A login gets no response. To the client, this looks the same as a slow login. */
        SILENT_LOGIN,
        FAULTY_MEMBER,
        NO_LEADER,
        /** A proxy answers many requests with GOAWAY. */
        GOAWAYS,
        /** An endpoint points to a different cluster. */
        WRONG_CLUSTER,
        EXPIRED_TOKENS,
        /** The client cannot reach the cluster. */
        UNREACHABLE,
        /** The client's process is paused, or all its callback threads are busy. */
        PAUSE,
        NO_SPACE,
        NO_RIGHTS,
        /** The disk is so slow that only one write can complete within a call's deadline. */
        SLOW_DISK,
        /** The client has so many concurrent calls that most of them are queued. */
        OVERLOAD,
        /** Everything works, but slowly. */
        SLOW,
        /** A restore, or any other disturbance whose impact the checker can't estimate. */
        OTHER
    }

    /** Returns whether this is the kind of disturbance that a single retry can overcome. */
    boolean isSetback() {
        return switch (kind) {
            case FAILED_ATTEMPT, SILENT_ATTEMPT, SILENT_CONNECTION, FAULTY_MEMBER, NO_LEADER -> true;
            default -> false;
        };
    }

    Duration length() {
        return to.minus(from);
    }

    /** Returns whether this disturbance affected the given client between {@code first} and {@code last}, inclusive. */
    public boolean affects(String other, Duration first, Duration last) {
        return (client.equals(ALL) || client.equals(other)) && from.compareTo(last) <= 0 && to.compareTo(first) >= 0;
    }

    public Disturbance until(Duration end) {
        return new Disturbance(kind, name, client, from, end);
    }

    @Override
    public String toString() {
        return name + (client.equals(ALL) ? "" : " for client " + client) + " from " + from.toMillis() + " to "
                + to.toMillis() + " ms";
    }
}
