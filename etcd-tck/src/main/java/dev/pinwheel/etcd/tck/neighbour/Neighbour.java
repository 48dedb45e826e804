package dev.pinwheel.etcd.tck.neighbour;

/**
 * A caller that starts exchanges in sequence, and abandons each after a different delay.
 *
 * @param requestBytes the length of each request's body
 * @param responseBytes how many bytes the server adds to the echo of each request
 */
public record Neighbour(AbandonMode abandonMode, int requestBytes, int responseBytes) {

    /** How a neighbour abandons an exchange. */
    public enum AbandonMode {
        CANCELS,
        IS_INTERRUPTED,
        /** Asks for one chunk only, and cancels later than the others. */
        STOPS_READING
    }
}
