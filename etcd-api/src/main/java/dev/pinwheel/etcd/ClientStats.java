package dev.pinwheel.etcd;

import java.time.Duration;

/**
 * A snapshot of a client's state, for gauges. It covers all views of the client.
 *
 * <p>Immutable. Only the client implements this interface; later versions may add methods.
 */
public interface ClientStats {

    /** Returns whether the client is closed, in which case the other values are meaningless. */
    boolean isClosed();

    /** Returns false from {@link ClientListener#unavailable} until {@link ClientListener#available}. */
    boolean isAvailable();

    /** Returns the number of endpoints, including the suspects. */
    int endpoints();

    /** Returns the number of suspects: endpoints that calls try last because they have failed. */
    int suspects();

    /** Returns the number of calls in flight that count toward {@link ClientBuilder#maxConcurrentCalls}. */
    int callsRunning();

    /** Returns the number of calls queued by {@link ClientBuilder#maxConcurrentCalls}. */
    int callsWaiting();

    /** Returns the number of open watches, including those of mirrors. */
    int watches();

    /**
     * Returns the largest lag of any open watch: how long it has been without a connection to a working cluster, or how
     * long an event has been waiting for its consumer. For a mirror, a change waits until all listeners have returned
     * from it. Zero if all watches are current.
     */
    Duration oldestWatch();

    /** Returns how many leases the client keeps alive, including those of locks and registrations. */
    int leases();

    /** Returns how many locks and leaderships the client holds. */
    int locksHeld();

    /** Returns how many calls are waiting for a lock, leadership or permit. */
    int locksWaiting();
}
