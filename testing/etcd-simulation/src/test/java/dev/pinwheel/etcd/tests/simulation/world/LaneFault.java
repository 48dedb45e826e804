package dev.pinwheel.etcd.tests.simulation.world;

import java.util.List;

/** What a load balancer does with a new lane, while all other connections keep working. */
public enum LaneFault {
    NONE,
    REFUSED,
    /** The connection is accepted, but nothing ever responds. */
    HUNG,
    OTHER_CLUSTER;

    /** Returns one of the real faults. */
    public static LaneFault of(int variant) {
        return List.of(REFUSED, HUNG, OTHER_CLUSTER).get(variant % 3);
    }
}
