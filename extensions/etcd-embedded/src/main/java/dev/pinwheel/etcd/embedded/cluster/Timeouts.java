package dev.pinwheel.etcd.embedded.cluster;

import java.time.Duration;

/**
 * The timeouts of a cluster.
 *
 * @param lag how long after the leader the other members apply a change; may be zero
 */
public record Timeouts(Duration request, Duration election, Duration lag) {

    /** Returns the minimum lease TTL as etcd computes it: 1.5 election timeouts, rounded up to whole seconds. */
    Duration minLeaseTtl() {
        return Duration.ofSeconds(election.multipliedBy(3)
                .dividedBy(2)
                .plusSeconds(1)
                .minusNanos(1)
                .toSeconds());
    }
}
