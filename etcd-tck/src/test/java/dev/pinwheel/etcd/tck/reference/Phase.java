package dev.pinwheel.etcd.tck.reference;

/** The phase of an exchange. */
enum Phase {
    /** Not started yet, or waiting for the pool. */
    QUEUED("waiting for a connection"),
    /** Looking up the host, or connecting. */
    CONNECTING("connecting"),
    /** Performing the TLS handshake, if TLS is used. */
    SHAKING_HANDS("making a TLS connection"),
    /** Entered just before the request's first byte is written. */
    SENDING("sending the request"),
    /** The request has gone out. */
    WAITING("waiting for the response");

    private final String words;

    Phase(String words) {
        this.words = words;
    }

    boolean isDialling() {
        return this == CONNECTING || this == SHAKING_HANDS;
    }

    /** Whether the server definitely has not received the request (T5.3). */
    boolean isNotSent() {
        return compareTo(SENDING) < 0;
    }

    String inWords() {
        return words;
    }
}
