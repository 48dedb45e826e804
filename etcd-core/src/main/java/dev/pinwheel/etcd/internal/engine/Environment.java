package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.observe.ClientEvents;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Pauses;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.util.random.RandomGenerator;

/**
 * The time, the random numbers and the events of one client, which most of its parts need.
 *
 * @param random for jitter; unlike that of the runtime, the builder can replace it
 */
public record Environment(
        ClientRuntime runtime, Timer timer, Pauses pauses, RandomGenerator random, ClientEvents events) {

    /** Reads the runtime's clock. */
    public long nanoTime() {
        return runtime.nanoTime();
    }
}
