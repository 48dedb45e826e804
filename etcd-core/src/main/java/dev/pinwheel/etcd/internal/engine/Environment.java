package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.observe.ClientEvents;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Pauses;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.util.random.RandomGenerator;

/**
 * The services that most of a client's components need: its clock, timer, random generator and event reporting.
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
