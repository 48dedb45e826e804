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

    /** Returns how many more requests the fault will apply to, or empty if there is no limit. */
    OptionalInt remaining();

    /**
     * Cancels the fault, and resets the connections and gRPC streams that it has stalled, even if its count is used up.
     * Cancelling twice does nothing.
     */
    void cancel();
}
