package dev.pinwheel.etcd.tests.simulation.history;

import java.time.Duration;

/**
 * Something that has happened to a client, or to all of them, and that can make calls fail.
 *
 * @param name that of the fault or the mishap
 */
public record Disturbance(Kind kind, String name, String client, Duration from, Duration to) {
    /** Stands for every client. */
    public static final String ALL = "";

    /** The end of a disturbance that has not ended. */
    public static final Duration PERMANENT = Moment.NEVER.time();

    /** What a disturbance means for a client. */
    public enum Kind {
        /** A request, or the open connections, have failed at once. */
        FAILED_ATTEMPT,
        /** A request gets no response in time. */
        SILENT_ATTEMPT,
        /** Connections are dead, and the client learns that only when it uses them. */
        SILENT_CONNECTION,
        /** The client waits for a login that gets no response. It cannot tell that from a slow one. */
        SILENT_LOGIN,
        FAULTY_MEMBER,
        NO_LEADER,
        /** A proxy answers many requests with GOAWAY. */
        GOAWAYS,
        /** An address leads to another cluster. */
        STRANGER,
        EXPIRED_TOKENS,
        /** The client cannot reach the cluster. */
        UNREACHABLE,
        /** The client's process stands still, or all its threads for callbacks are taken. */
        PAUSE,
        NO_SPACE,
        NO_RIGHTS,
        /** Only one write fits into a deadline. */
        SLOW_DISK,
        /** The client has so many calls that most of them wait for others. */
        OVERLOAD,
        /** Everything works, but slowly. */
        SLOW,
        /** A restore, or something else of which the judge does not know what it costs. */
        OTHER
    }

    /** Returns whether this can make an attempt fail while the next one succeeds. */
    boolean isSetback() {
        return switch (kind) {
            case FAILED_ATTEMPT, SILENT_ATTEMPT, SILENT_CONNECTION, FAULTY_MEMBER, NO_LEADER -> true;
            default -> false;
        };
    }

    Duration length() {
        return to.minus(from);
    }

    /** Returns whether this has affected a client at some time between two others, both included. */
    public boolean meets(String other, Duration first, Duration last) {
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
