package dev.pinwheel.etcd.tests.simulation.world;

import java.time.Duration;

/** Why the cluster has committed an operation. */
public sealed interface Cause {

    /** A client has asked for it. */
    record Client(Request request) implements Cause {}

    /** A lease has expired. Its grant and each new term also count as a renewal. */
    record Expiry(long lease, Duration lastRenewal) implements Cause {}

    /** The scenario has asked for it through {@link Cluster}. */
    record Others() implements Cause {}
}
