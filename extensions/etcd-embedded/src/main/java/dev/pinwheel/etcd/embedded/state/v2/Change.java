package dev.pinwheel.etcd.embedded.state.v2;

import java.util.List;

/** The effect of an operation on the store. */
sealed interface Change {

    Event event();

    /** A read, which does not consume an index. */
    record Read(Event event) implements Change {}

    /** A TTL refresh. It consumes an index and a history slot, but does not notify watchers. */
    record Refreshed(Event event) implements Change {}

    /** A change that notifies watchers. {@code removed} lists the keys of any nodes that it deleted. */
    record Changed(Event event, List<Key> removed) implements Change {}

    static Change changed(Event event) {
        return new Changed(event, List.of());
    }
}
