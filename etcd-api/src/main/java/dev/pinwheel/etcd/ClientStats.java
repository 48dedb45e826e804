package dev.pinwheel.etcd;

import java.time.Duration;

/**
 * The state of a client at one moment, for gauges. It includes all views of the client.
 *
 * <p>Immutable. Only the client implements this interface; later versions may add methods.
 */
public interface ClientStats {

    /** Returns whether the client is closed. Then the other values mean nothing. */
    boolean isClosed();

    /** Returns false from {@link ClientListener#unavailable} until {@link ClientListener#available}. */
    boolean isAvailable();

    /** Returns the number of endpoints, including the suspects. */
    int endpoints();

    /** Returns how many endpoints calls try last, because they have failed. */
    int suspects();

    /** Returns how many calls are in flight and count for {@link ClientBuilder#maxConcurrentCalls}. */
    int callsRunning();

    /** Returns how many calls wait because of {@link ClientBuilder#maxConcurrentCalls}. */
    int callsWaiting();

    /** Returns the number of open watches, including those of mirrors. */
    int watches();

    /**
     * Returns the longest time for which an open watch has not been current: it has had no connection to a working
     * cluster, or an event has waited for its consumer. Zero if all watches are current.
     */
    Duration oldestWatch();

    /** Returns how many leases the client keeps alive, including those of locks and registrations. */
    int leases();

    /** Returns how many locks and leaderships the client holds. */
    int locksHeld();

    /** Returns how many calls wait for a lock, a leadership or a permit. */
    int locksWaiting();
}
