package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.api.v2.auth.Accounts;
import dev.pinwheel.etcd.embedded.api.v3.V3Cluster;
import dev.pinwheel.etcd.embedded.cluster.Replication;
import dev.pinwheel.etcd.embedded.cluster.Scheduler;
import dev.pinwheel.etcd.embedded.cluster.Timeouts;
import dev.pinwheel.etcd.embedded.cluster.members.Membership;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import java.time.Duration;
import java.time.InstantSource;

/**
 * The state that all members of a cluster share.
 *
 * @param id shown in hexadecimal, never negative
 * @param servesV2 whether the members serve the v2 API, beside that of v3
 */
public record V2Cluster(
        long id,
        Membership members,
        Accounts accounts,
        Replication replication,
        Duration requestTimeout,
        InstantSource clock,
        V3Cluster v3,
        boolean servesV2) {

    /** Creates a cluster whose first member leads. It serves both APIs. */
    public static V2Cluster of(
            long id,
            EtcdVersion version,
            Membership members,
            InstantSource clock,
            Timeouts timeouts,
            Scheduler scheduler) {
        Replication replication = new Replication(members, clock, timeouts, scheduler, version);
        V3Cluster v3 = V3Cluster.of(id, version, members, replication, timeouts, clock);
        return new V2Cluster(id, members, new Accounts(), replication, timeouts.request(), clock, v3, true);
    }

    /** Returns this cluster without the v2 API. */
    public V2Cluster withoutV2() {
        return new V2Cluster(id, members, accounts, replication, requestTimeout, clock, v3, false);
    }

    /** Returns this cluster with another interval between the reports of quiet watches. */
    public V2Cluster withProgressInterval(Duration interval) {
        return new V2Cluster(
                id, members, accounts, replication, requestTimeout, clock, v3.withProgressInterval(interval), servesV2);
    }

    String hexId() {
        return Long.toHexString(id);
    }
}
