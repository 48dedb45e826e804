package dev.pinwheel.etcd.tests.simulation.world;

import dev.pinwheel.etcd.embedded.state.v3.Event;
import dev.pinwheel.etcd.embedded.state.v3.StoreRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An entry of the cluster's log.
 *
 * @param index from 0
 * @param revision that of the store after the operation
 * @param result empty if the store has refused the operation
 * @param changes each with the previous value of its key
 */
public record Commit(
        int index,
        long revision,
        Duration time,
        Cause cause,
        StoreRequest<?> operation,
        Optional<Object> result,
        List<Event> changes) {}
