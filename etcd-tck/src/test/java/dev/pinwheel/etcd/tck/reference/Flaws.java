package dev.pinwheel.etcd.tck.reference;

import java.util.Optional;

/**
 * The flaw of a transport, if it has one.
 *
 * @param one the flaw; none for the reference itself
 */
record Flaws(Optional<Flaw> one) {

    static Flaws none() {
        return new Flaws(Optional.empty());
    }

    static Flaws only(Flaw flaw) {
        return new Flaws(Optional.of(flaw));
    }

    /** Whether a cancelled exchange leaves its connection as it is. */
    boolean sparesConnections() {
        return has(Flaw.LEAVES_THE_CONNECTION_OPEN_AFTER_CANCEL) || has(Flaw.REUSES_A_DIRTY_CONNECTION);
    }

    /** Whether the window of an HTTP/2 connection grows only when the listener takes bytes. */
    boolean widensOnDelivery() {
        return has(Flaw.SHARES_ONE_WINDOW) || has(Flaw.LEAKS_THE_WINDOW_OF_CANCELLED_STREAMS);
    }

    boolean has(Flaw flaw) {
        return one.filter(flaw::equals).isPresent();
    }
}
