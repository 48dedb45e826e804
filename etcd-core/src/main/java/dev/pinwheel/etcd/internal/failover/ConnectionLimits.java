package dev.pinwheel.etcd.internal.failover;

import java.time.Duration;

/**
 * Decides how long a connection may be of no use before the client replaces it (F19). The times grow while replacements
 * follow each other, so that clients do not flood a cluster in trouble with handshakes. Immutable.
 *
 * @param unit the time for a probe on a connection that has worked
 * @param replacements how many connections before this one were replaced soon after they had begun
 */
public record ConnectionLimits(Duration unit, int replacements) {
    private static final Duration MIN_UNIT = Duration.ofMillis(500);
    private static final Duration MAX_UNIT = Duration.ofSeconds(15);
    private static final int UNITS_PER_RESPONSE = 4;
    private static final int MAX_REPLACEMENTS = 5;

    /** Returns the limits of the first connection. A longer response timeout says that the network is slow. */
    public static ConnectionLimits first(Duration responseTimeout) {
        Duration unit = responseTimeout.dividedBy(UNITS_PER_RESPONSE);
        return new ConnectionLimits(min(unit.compareTo(MIN_UNIT) < 0 ? MIN_UNIT : unit, MAX_UNIT), 0);
    }

    /**
     * Returns how long a probe may wait before the connection counts as silent: 1, 1.5, 2, 4 or 8 units.
     *
     * @param isBusy whether the probe may wait behind a large request, or for the first classes of the process
     */
    public Duration silence(boolean isBusy) {
        int halves = replacements < 2 ? 2 + replacements : 1 << Math.min(replacements, MAX_REPLACEMENTS - 1);
        return unit.multipliedBy(halves * (isBusy ? UNITS_PER_RESPONSE : 1L)).dividedBy(2);
    }

    /** Returns whether a new process may still load its classes. By default, its first four connections have 17 s. */
    public boolean isEarly() {
        return replacements < MAX_REPLACEMENTS - 1;
    }

    /**
     * Returns how long a member may refuse all requests before a balancer is asked for another one: 1, 2 or 4 s. After
     * an outage, calls fail for so long if this member stays cut off.
     */
    public Duration refusals() {
        return Duration.ofSeconds(1L << Math.min(replacements, 2));
    }

    /** Returns the limits of the next connection, if this one is replaced at this age. */
    public ConnectionLimits next(Duration age) {
        boolean isSoon = age.compareTo(silence(true).plus(refusals())) < 0;
        return new ConnectionLimits(unit, isSoon ? Math.min(replacements + 1, MAX_REPLACEMENTS) : 1);
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
