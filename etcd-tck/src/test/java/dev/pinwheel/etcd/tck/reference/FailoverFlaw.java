package dev.pinwheel.etcd.tck.reference;

/** A flaw of a transport for gRPC that lets the client tell its user something wrong. */
enum FailoverFlaw {
    /** Sends a request again if the connection ends before the response. */
    REPEATS_LOST_REQUESTS("applied"),
    /** Claims that a request was not sent if the connection ends before the response. */
    CALLS_LOST_REQUESTS_UNSENT("applied"),
    /** Claims that a cancelled request was not sent. */
    CALLS_CANCELLED_REQUESTS_UNSENT("applied"),
    /** Loses the third chunk of each watch stream. */
    LOSES_A_CHUNK_OF_A_STREAM("a watch has"),
    /** Does nothing in close. */
    STAYS_OPEN("still open");

    /** A part of the property's message. */
    final String symptom;

    FailoverFlaw(String symptom) {
        this.symptom = symptom;
    }
}
