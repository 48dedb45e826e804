package dev.pinwheel.etcd.embedded.cluster;

import java.time.Duration;

/**
 * The timeouts of a cluster.
 *
 * @param lag how long after the leader the other members apply a change; may be zero
 */
public record Timeouts(Duration request, Duration election, Duration lag) {

    /** Returns the shortest time to live of a lease, in whole seconds, as etcd computes it. */
    Duration minLeaseTtl() {
        return Duration.ofSeconds(election.multipliedBy(3)
                .dividedBy(2)
                .plusSeconds(1)
                .minusNanos(1)
                .toSeconds());
    }
}
