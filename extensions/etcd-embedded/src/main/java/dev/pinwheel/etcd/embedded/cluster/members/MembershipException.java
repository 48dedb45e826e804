package dev.pinwheel.etcd.embedded.cluster.members;

import java.io.Serial;

/** Thrown to reject a membership change. */
public final class MembershipException extends Exception {
    @Serial
    private static final long serialVersionUID = 1;

    private final Reason reason;

    MembershipException(Reason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    /** Why a change was rejected, with the corresponding HTTP status in the v2 API. */
    public enum Reason {
        QUORUM_AT_RISK(500),
        ID_IN_USE(409),
        URL_IN_USE(409),
        TOO_MANY_LEARNERS(500),
        NOT_A_LEARNER(500),
        LEARNER_NOT_READY(500),
        UNKNOWN_MEMBER(404),
        REMOVED_MEMBER(410);

        private final int httpStatus;

        Reason(int httpStatus) {
            this.httpStatus = httpStatus;
        }
    }

    public Reason reason() {
        return reason;
    }

    public int status() {
        return reason.httpStatus;
    }

    /** Returns the error message that the v2 API sends. */
    public String message() {
        return String.valueOf(getMessage());
    }
}
