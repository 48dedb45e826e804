package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.api.v3.auth.Accounts;
import dev.pinwheel.etcd.embedded.cluster.Replication;
import dev.pinwheel.etcd.embedded.cluster.Timeouts;
import dev.pinwheel.etcd.embedded.cluster.members.Membership;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import java.time.Duration;
import java.time.InstantSource;

/**
 * The state that the v3 services of all members share.
 *
 * @param progressInterval how often idle watches receive a progress notification, if they requested them
 */
public record V3Cluster(
        long id,
        EtcdVersion version,
        Membership members,
        Replication replication,
        Timeouts timeouts,
        Duration progressInterval,
        InstantSource clock,
        Accounts accounts,
        Alarms alarms,
        Downgrade downgrade) {

    /** Creates the state of a new cluster. */
    public static V3Cluster of(
            long id,
            EtcdVersion version,
            Membership members,
            Replication replication,
            Timeouts timeouts,
            Duration progressInterval,
            InstantSource clock) {
        return new V3Cluster(
                id,
                version,
                members,
                replication,
                timeouts,
                progressInterval,
                clock,
                new Accounts(),
                new Alarms(),
                new Downgrade(version));
    }
}
