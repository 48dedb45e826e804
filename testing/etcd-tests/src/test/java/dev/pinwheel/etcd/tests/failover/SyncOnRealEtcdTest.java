package dev.pinwheel.etcd.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.EndpointSelection;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.NoLeaderException;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests endpoint sync and leader-first endpoint selection against a real three-member cluster. */
@Tag("real-etcd")
@Timeout(180)
@Tag("slow")
class SyncOnRealEtcdTest {
    private static final URI NONE_YET = URI.create("http://none:2379");

    private final RealEtcd cluster = RealEtcd.startWithV2(3, Timeouts.STABLE_LEADER);
    private final List<URI> all =
            Arrays.stream(cluster.endpoints()).map(URI::create).toList();
    private final EtcdV2Client etcd = Transports.client()
            .endpoints(cluster.endpoints()[0])
            .endpointSelection(EndpointSelection.LEADER)
            .build();

    @AfterEach
    void close() {
        etcd.close();
        cluster.close();
    }

    @Test
    void sync_findsAllMembers_andPrefersLeader() { // C1, C2
        assertThat(syncUntilOtherLeaderThan(NONE_YET)).containsExactlyInAnyOrderElementsOf(all);

        assertThat(etcd.endpoints().get(0)).isEqualTo(leader());
        assertThat(etcd.keys().set("/foo", "bar").endpoint()).isEqualTo(leader());
        assertThat(etcd.health().isWhole()).isTrue();
    }

    @Test
    @Tag("slow")
    void sync_afterLossOfLeader_prefersNextLeader() { // C2
        URI old = syncUntilOtherLeaderThan(NONE_YET).get(0);
        cluster.member(old).kill();

        URI next = syncUntilOtherLeaderThan(old).get(0);
        assertThat(etcd.keys().set("/foo", "bar").endpoint()).isEqualTo(next);

        cluster.member(next).kill();
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThatThrownBy(etcd::sync).isInstanceOf(NoLeaderException.class));
        assertThat(etcd.endpoints()).containsExactlyInAnyOrderElementsOf(all);
    }

    /** Calls {@code sync()} until the client's first endpoint is the leader and differs from {@code old}. */
    private List<URI> syncUntilOtherLeaderThan(URI old) {
        return await().atMost(Duration.ofSeconds(60))
                .ignoreExceptionsInstanceOf(EtcdException.class)
                .until(
                        etcd::sync,
                        endpoints -> !endpoints.get(0).equals(old)
                                && endpoints.get(0).equals(leader()));
    }

    private URI leader() {
        return etcd.members().leader().clientUrls().get(0);
    }
}
