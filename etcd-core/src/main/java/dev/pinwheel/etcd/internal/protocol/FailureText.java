package dev.pinwheel.etcd.internal.protocol;

/** Phrases that one part of the client writes into a failure message and another part looks for. */
public final class FailureText {
    /** Marks an attempt that the client aborted because of an election. See {@link Protocol#showsElection}. */
    public static final String ELECTION = "the cluster has had an election";

    /** Describes a write that is in doubt. In a message, it follows a comma or a semicolon. */
    public static final String UNKNOWN_OUTCOME = "outcome UNKNOWN: the write may have been applied";

    private FailureText() {}

    /** Removes {@link #UNKNOWN_OUTCOME}, so that an exception with a different outcome can quote the message. */
    public static String withoutUnknownOutcome(String message) {
        return message.replace(", " + UNKNOWN_OUTCOME, "").replace("; " + UNKNOWN_OUTCOME, "");
    }
}
