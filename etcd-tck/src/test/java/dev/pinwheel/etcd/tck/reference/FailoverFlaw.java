package dev.pinwheel.etcd.tck.reference;

/** A flaw in a gRPC transport that breaks one of the client's guarantees. */
enum FailoverFlaw {
    /** Sends a request again if the connection ends before the response. */
    REPEATS_LOST_REQUESTS(FailoverFlaw.WRONG_EFFECT),
    /** Claims that a request was not sent if the connection ends before the response. */
    CALLS_LOST_REQUESTS_UNSENT(FailoverFlaw.WRONG_EFFECT),
    /** Claims that a cancelled request was not sent. */
    CALLS_CANCELLED_REQUESTS_UNSENT(FailoverFlaw.WRONG_EFFECT),
    /** Loses the third chunk of each watch stream. */
    LOSES_A_CHUNK_OF_A_STREAM("a watch to deliver every change"),
    /** Ignores {@code close()}. */
    STAYS_OPEN("release all threads and sockets");

    /**
     * Matches several messages, because different checks can be the first to detect a duplicated or misreported write.
     */
    private static final String WRONG_EFFECT = "applied|that no other call|see the last successful put";

    /** A regular expression that must match part of the failure message. */
    final String symptom;

    FailoverFlaw(String symptom) {
        this.symptom = symptom;
    }
}
