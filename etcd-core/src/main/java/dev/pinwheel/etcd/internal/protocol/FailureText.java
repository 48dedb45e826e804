package dev.pinwheel.etcd.internal.protocol;

import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Durations;
import java.util.regex.Pattern;

/** Phrases that one part of the client writes into a failure message and another part looks for. */
public final class FailureText {
    /** Marks an attempt that the client aborted because of an election. See {@link Protocol#showsElection}. */
    public static final String ELECTION = "the cluster has had an election";

    /** Describes a write that is in doubt. In a message, it follows a comma or a semicolon. */
    public static final String UNKNOWN_OUTCOME = "outcome UNKNOWN: the write may have been applied";

    /** Follows the message of a request that was not applied, if an earlier request of the same call may have been. */
    public static final String UNKNOWN_CALL_OUTCOME =
            ". However, the outcome of the whole call is UNKNOWN: part of it may have been applied";

    private static final String EXCEEDED = "exceeded its %s deadline";
    private static final Pattern ANY_EXCEEDED = Pattern.compile(EXCEEDED.formatted("\\d+ m?s"));

    private FailureText() {}

    /** Returns a phrase such as "exceeded its 1 s deadline". */
    public static String exceeded(Deadline deadline) {
        return EXCEEDED.formatted(Durations.text(deadline.allowed()));
    }

    /** Replaces the phrase from {@link #exceeded}, so that a message can be quoted without its internal deadline. */
    public static String withoutDeadline(String message) {
        return ANY_EXCEEDED.matcher(message).replaceAll("timed out");
    }

    /**
     * Removes both phrases for an unknown outcome, so that an exception with a different outcome can quote the message.
     */
    public static String withoutUnknownOutcome(String message) {
        return message.replace(", " + UNKNOWN_OUTCOME, "")
                .replace("; " + UNKNOWN_OUTCOME, "")
                .replace(UNKNOWN_CALL_OUTCOME, "");
    }
}
