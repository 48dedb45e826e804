package dev.pinwheel.etcd.tests.simulation.world;

import java.time.Duration;

/** The reason that the cluster committed an operation. */
public sealed interface Cause {

    /** A client requested the operation. */
    record Client(Request request) implements Cause {}

    /**
     * A lease expired. {@code lastRenewal} is when its TTL last started, due to a grant, renewal or leader election.
     */
    record Expiry(long lease, Duration lastRenewal) implements Cause {}

    /** The test scenario ran the operation directly on the {@link Cluster}. */
    record Others() implements Cause {}
}
