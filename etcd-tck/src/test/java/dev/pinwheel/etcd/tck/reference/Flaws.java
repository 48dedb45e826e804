package dev.pinwheel.etcd.tck.reference;

import java.util.Optional;

/**
 * The flaw injected into a transport, if any.
 *
 * @param one the flaw, or empty for a correct transport
 */
record Flaws(Optional<Flaw> one) {

    static Flaws none() {
        return new Flaws(Optional.empty());
    }

    static Flaws only(Flaw flaw) {
        return new Flaws(Optional.of(flaw));
    }

    /** Whether cancelling an exchange leaves its connection open. */
    boolean sparesConnections() {
        return has(Flaw.LEAVES_THE_CONNECTION_OPEN_AFTER_CANCEL) || has(Flaw.REUSES_A_DIRTY_CONNECTION);
    }

    /** Whether the HTTP/2 connection window is replenished only when the listener consumes data. */
    boolean widensOnDelivery() {
        return has(Flaw.SHARES_ONE_WINDOW) || has(Flaw.LEAKS_THE_WINDOW_OF_CANCELLED_STREAMS);
    }

    boolean has(Flaw flaw) {
        return one.filter(flaw::equals).isPresent();
    }
}
