package dev.pinwheel.etcd.tck.neighbour;

/**
 * A caller that starts one exchange after the other, and gives each of them up at another moment.
 *
 * @param requestBytes the length of each request's body
 * @param responseBytes how many bytes the server adds to the echo of each request
 */
public record Neighbour(Habit habit, int requestBytes, int responseBytes) {

    /** How a neighbour gives an exchange up. */
    public enum Habit {
        CANCELS,
        IS_INTERRUPTED,
        /** Asks for one chunk only, and cancels later than the others. */
        STOPS_READING
    }
}
