package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.observe.ClientEvents;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Pauses;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.util.random.RandomGenerator;

/**
 * The clock, the timer, the random numbers and the event reporting of one client, which most of its parts need.
 *
 * @param random the generator for jitter. Unlike the runtime's generator, it can be set in the client's builder
 */
public record Environment(
        ClientRuntime runtime, Timer timer, Pauses pauses, RandomGenerator random, ClientEvents events) {

    /** Reads the runtime's clock. */
    public long nanoTime() {
        return runtime.nanoTime();
    }
}
