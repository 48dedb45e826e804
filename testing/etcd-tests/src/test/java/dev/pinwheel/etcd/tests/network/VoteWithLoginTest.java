package dev.pinwheel.etcd.tests.network;

import static dev.pinwheel.etcd.tests.network.Application.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * A client decides which cluster is the right one by comparing the cluster IDs that its endpoints report. These tests
 * check that this vote also works with authentication (C10.9, K4.14).
 */
class VoteWithLoginTest {

    @ParameterizedTest
    @FieldSource(EtcdVersions.EACH_VERSION)
    @Tag("real-etcd")
    @Tag("slow")
    void memberWithoutLeader_outvotesAnEmptyOne(String version) {
        try (RealEtcd ours = RealEtcd.startVersion(version, 3, Timeouts.STABLE_LEADER);
                EmbeddedEtcd empty = EmbeddedEtcd.start(1)) {
            List<URI> members =
                    ours.members().stream().map(RealEtcd.Member::endpoint).toList();
            enableAuthentication(members.get(1));
            assertNamesItsClusterWithoutToken(members.get(1));
            ours.members().get(0).kill();
            ours.members().get(2).kill();

            try (EtcdClient client = asRoot().endpoints(
                            List.of(empty.endpoints().get(0), members.get(1), members.get(2)))
                    .keepEndpointOrder()
                    .build()) {
                eventually().until(() -> !V3Clients.isHealthy(members.get(1)));
                assertThatThrownBy(() ->
                                client.withDeadline(Duration.ofSeconds(6)).kv().put("order", "paid"))
                        .isInstanceOfAny(ClusterException.class, DeadlineExceededException.class);
            }
        }
    }

    @Test
    void embeddedMember_namesItsClusterWithoutToken() {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            enableAuthentication(cluster.endpoints().get(0));

            assertNamesItsClusterWithoutToken(cluster.endpoints().get(0));
        }
    }

    @ParameterizedTest // etcd 3.4.23 rejects all tokens once authentication is disabled.
    @FieldSource(EtcdVersions.EACH_VERSION)
    @Tag("real-etcd")
    @Tag("slow")
    void runningClient_followsAuthDisable_alsoPastADeadMember(String version) {
        try (RealEtcd cluster = RealEtcd.startVersion(version, 3, Timeouts.STABLE_LEADER);
                EtcdClient first = asRoot().endpoints(cluster.endpoints())
                        .keepEndpointOrder()
                        .build();
                EtcdClient second = asRoot().endpoints(cluster.endpoints())
                        .keepEndpointOrder()
                        .build();
                EtcdClient admin = asRoot().endpoints(cluster.endpoints()[1]).build()) {
            enableAuthentication(cluster.members().get(1).endpoint());
            first.kv().get("key");
            second.kv().get("key");
            admin.auth().disable();

            assertThat(first.kv().get("key")).isEmpty();
            cluster.members().get(0).terminate(); // A graceful shutdown transfers leadership first.
            assertThat(second.kv().get("key")).isEmpty();
        }
    }

    private static void assertNamesItsClusterWithoutToken(URI member) {
        try (EtcdClient anonymous =
                V3Clients.builder().endpoints(List.of(member)).build()) {
            assertThatThrownBy(() -> anonymous.kv().get("key")).isInstanceOf(RefusedException.class);
            assertThat(anonymous.kv().commit(Txn.when()).header().clusterId()).isNotEqualTo("0");
        }
    }

    private static void enableAuthentication(URI member) {
        try (EtcdClient etcd = V3Clients.builder().endpoints(List.of(member)).build()) {
            etcd.auth().users().add("root", "secret");
            etcd.auth().users().grant("root", "root");
            etcd.auth().enable();
        }
    }

    private static EtcdClient.Builder asRoot() {
        return V3Clients.builder().credentials("root", "secret");
    }
}
