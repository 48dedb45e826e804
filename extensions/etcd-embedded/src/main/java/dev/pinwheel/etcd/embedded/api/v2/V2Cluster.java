package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.api.v2.auth.Accounts;
import dev.pinwheel.etcd.embedded.cluster.Replication;
import dev.pinwheel.etcd.embedded.cluster.members.Membership;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import java.time.Duration;
import java.time.InstantSource;

/**
 * The state that the v2 APIs of all members share.
 *
 * @param id shown in hexadecimal, never negative
 * @param servesV2 whether the members serve {@code /v2}, or only the routes for operators, such as {@code /health}
 */
public record V2Cluster(
        long id,
        Membership members,
        Accounts accounts,
        Replication replication,
        Duration requestTimeout,
        InstantSource clock,
        EtcdVersion version,
        boolean servesV2) {

    String hexId() {
        return Long.toHexString(id);
    }
}
