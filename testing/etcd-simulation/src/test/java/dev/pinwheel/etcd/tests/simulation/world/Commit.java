package dev.pinwheel.etcd.tests.simulation.world;

import dev.pinwheel.etcd.embedded.state.v3.Event;
import dev.pinwheel.etcd.embedded.state.v3.StoreRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An entry in the cluster's log.
 *
 * @param index the zero-based position in the log
 * @param revision the store's revision after the operation
 * @param result the operation's result, or empty if the store rejected it
 * @param changes the resulting events, each including the key's previous value
 */
public record Commit(
        int index,
        long revision,
        Duration time,
        Cause cause,
        StoreRequest<?> operation,
        Optional<Object> result,
        List<Event> changes) {}
