package dev.pinwheel.etcd.embedded.fault;

import java.util.OptionalInt;

/**
 * An injected fault. Thread-safe. Not for implementation by users.
 *
 * <pre>{@code
 * Injection lost = etcd.faults().next(1).inject(Fault.resetAfterApplying());
 * ...
 * assertThat(lost.hits()).isEqualTo(1);
 * }</pre>
 */
public interface Injection {

    /**
     * Returns the number of requests or connections to which the fault has applied; always 0 for
     * {@link Fault#refuse()}.
     */
    int hits();

    /** Returns to how many requests the fault will still apply; empty for any number. */
    OptionalInt remaining();

    /** Ends the fault, and resets the connections that it has stalled. Does nothing if it has ended. */
    void cancel();
}
