package dev.pinwheel.etcd.embedded.state.v2;

import java.util.List;

/** The effect of an operation on the store. */
sealed interface Change {

    Event event();

    /** A read, which needs no index. */
    record Read(Event event) implements Change {}

    /** A refresh. It takes an index and a place in the history, but watchers get no event. */
    record Refreshed(Event event) implements Change {}

    /** A change with an event for watchers. It removed the nodes with the keys {@code removed}. */
    record Changed(Event event, List<Key> removed) implements Change {}

    static Change changed(Event event) {
        return new Changed(event, List.of());
    }
}
