package dev.pinwheel.etcd.internal.v2.watch;

import dev.pinwheel.etcd.v2.keys.WatchEvent;
import java.util.Optional;

/**
 * The result of a transition of a {@link PollingState}.
 *
 * @param event the event to deliver before anything else is done
 */
record PollingStep(PollingState state, Optional<WatchEvent> event) {

    static PollingStep to(PollingState state) {
        return new PollingStep(state, Optional.empty());
    }
}
