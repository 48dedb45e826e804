package dev.pinwheel.etcd.tests.simulation;

import java.time.Duration;

/**
 * Something that has happened to a client, or to all of them, and that can make calls fail.
 *
 * @param name that of the fault or the mishap
 */
record Disturbance(Kind kind, String name, String client, Duration from, Duration to) {
    /** Stands for every client. */
    static final String ALL = "";

    /** What a disturbance means for a call. */
    enum Kind {
        /** One request, or the open connections, have failed. Another attempt can succeed. */
        FAILED_ATTEMPT,
        /** Members are faulty, but a majority works. */
        FAULTY_MEMBER,
        NO_LEADER,
        /** The client cannot reach the cluster. */
        UNREACHABLE,
        /** The client's process stands still. */
        PAUSE,
        NO_SPACE,
        NO_RIGHTS,
        /** The client has more to do than fits into a deadline. */
        OVERLOAD,
        /** Everything works, but slowly. */
        SLOW,
        /** The judge does not know what calls can expect. */
        OTHER
    }

    /** Returns whether this has affected a client at some time between two others, both included. */
    boolean meets(String other, Duration first, Duration last) {
        return (client.equals(ALL) || client.equals(other)) && from.compareTo(last) <= 0 && to.compareTo(first) >= 0;
    }

    Disturbance until(Duration end) {
        return new Disturbance(kind, name, client, from, end);
    }

    @Override
    public String toString() {
        return name + (client.equals(ALL) ? "" : " of " + client) + " from " + from.toMillis() + " to " + to.toMillis()
                + " ms";
    }
}
