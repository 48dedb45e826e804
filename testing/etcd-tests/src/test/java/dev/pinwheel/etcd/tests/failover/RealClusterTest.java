package dev.pinwheel.etcd.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import dev.pinwheel.etcd.v2.keys.Node;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests failover against real etcd after SIGKILL, SIGSTOP and quorum loss. */
@Tag("real-etcd")
@Timeout(180)
@Tag("slow")
class RealClusterTest {

    @Test
    void killedMember_isReplacedByNext() { // F5
        try (RealEtcd cluster = RealEtcd.startWithV2(3);
                EtcdV2Client etcd = client(cluster, Duration.ofSeconds(30))) {
            setOnAllMembers(cluster, etcd, "/foo", "bar");
            URI killed = etcd.endpoints().get(0);
            cluster.member(killed).kill();

            assertThat(etcd.keys().get("/foo", GetOptions.none()).endpoint()).isNotEqualTo(killed);
            set(etcd, "/foo", "baz");
            assertThat(etcd.keys().get("/foo", GetOptions.quorum()).node().value())
                    .isEqualTo("baz");
        }
    }

    @Test
    @Tag("real-time")
    void stoppedMember_isReplacedByNext_andTriedLast() { // F11, F14
        try (RealEtcd cluster = RealEtcd.startWithV2(3);
                EtcdV2Client etcd = client(cluster, Duration.ofMillis(500))) {
            setOnAllMembers(cluster, etcd, "/foo", "bar");
            URI stopped = etcd.endpoints().get(0);
            cluster.member(stopped).pause();

            assertThat(etcd.keys().get("/foo").node().value()).isEqualTo("bar");
            assertThat(etcd.endpoints().get(2)).isEqualTo(stopped);
            set(etcd, "/foo", "baz");
            cluster.member(stopped).resume();
            assertThat(etcd.keys().get("/foo").endpoint()).isNotEqualTo(stopped);
        }
    }

    @Test
    void stoppedMember_isLeftBeforeResponseTimeout() { // F13
        try (RealEtcd cluster = RealEtcd.startWithV2(3);
                EtcdV2Client etcd = client(cluster, Duration.ofSeconds(60))) {
            setOnAllMembers(cluster, etcd, "/foo", "bar");
            URI stopped = etcd.endpoints().get(0);
            cluster.member(stopped).pause();

            Instant before = Instant.now();
            assertThat(etcd.keys().get("/foo").endpoint()).isNotEqualTo(stopped);

            assertThat(Duration.between(before, Instant.now())).isLessThan(Duration.ofSeconds(30));
            cluster.member(stopped).resume();
        }
    }

    @Test
    // This test mostly waits, because etcd takes six seconds to time out the write.
    @Execution(ExecutionMode.CONCURRENT)
    void lostQuorum_isReportedWithMessageOfEtcd() { // F4, F8
        try (RealEtcd cluster = RealEtcd.startWithV2(3);
                EtcdV2Client etcd = client(cluster, Duration.ofSeconds(20))) {
            setOnAllMembers(cluster, etcd, "/foo", "bar");
            URI survivor = etcd.endpoints().get(0);
            cluster.members().stream()
                    .filter(member -> !member.endpoint().equals(survivor))
                    .forEach(RealEtcd.Member::kill);

            ClusterException failed = catchThrowableOfType(
                    ClusterException.class, () -> etcd.keys().set("/foo", "baz"));

            assertThat(failed.outcome()).isEqualTo(Outcome.UNKNOWN);
            assertThat(failed.failures()).singleElement().isInstanceOf(EndpointFailure.ServerFailure.class);
            assertThat(failed).hasMessageContaining("500: Raft Internal Error: etcdserver: request timed out");
            assertThat(etcd.keys().get("/foo").node().value())
                    .as("the survivor answers a plain read alone")
                    .isEqualTo("bar");
        }
    }

    @Test
    @Tag("real-time")
    void createInOrder_whileMembersStop_isNeverRepeated() { // F6
        try (RealEtcd cluster = RealEtcd.startWithV2(3);
                EtcdV2Client etcd = client(cluster, Duration.ofMillis(300))) {
            set(etcd, "/warm", "up");
            int acknowledged = 0;
            for (int i = 0; i < 6; i++) {
                RealEtcd.Member stopped = cluster.member(etcd.endpoints().get(0));
                if (i % 2 == 0) {
                    stopped.pause();
                }
                acknowledged += tryToCreate(etcd, "job " + i);
                stopped.resume();
                await().atMost(Duration.ofSeconds(30))
                        .ignoreExceptions()
                        .until(() -> etcd.keys().get("/warm", GetOptions.quorum()) != null);
            }

            List<String> values = etcd.keys().get("/queue", GetOptions.quorum()).node().nodes().stream()
                    .map(Node::value)
                    .toList();
            assertThat(values).doesNotHaveDuplicates().hasSizeGreaterThanOrEqualTo(acknowledged);
        }
    }

    private static int tryToCreate(EtcdV2Client etcd, String value) {
        try {
            etcd.keys().createInOrder("/queue", value);
            return 1;
        } catch (ClusterException unknown) {
            return 0;
        }
    }

    @Test
    void disabledV2Api_isReported() { // C8
        try (RealEtcd server = RealEtcd.startVersion(EtcdVersions.V2, 1);
                EtcdV2Client etcd = client(server, Duration.ofSeconds(30))) {
            InvalidResponseException disabled = catchThrowableOfType(
                    InvalidResponseException.class, () -> etcd.keys().get("/foo"));

            assertThat(disabled)
                    .hasMessageContaining("the v2 API is disabled on this etcd 3.")
                    .hasMessageContaining("Start it with --enable-v2");
        }
    }

    /** Writes a key and waits until every member has applied it, so that non-quorum reads see it on any member. */
    private static void setOnAllMembers(RealEtcd cluster, EtcdV2Client etcd, String key, String value) {
        set(etcd, key, value);
        for (String endpoint : cluster.endpoints()) {
            try (EtcdV2Client member = Transports.client().endpoints(endpoint).build()) {
                await().atMost(Duration.ofSeconds(60))
                        .ignoreExceptions()
                        .until(() -> value.equals(member.keys().get(key).node().value()));
            }
        }
    }

    /** Retries the write until it succeeds, in case an election is in progress. */
    private static void set(EtcdV2Client etcd, String key, String value) {
        await().atMost(Duration.ofSeconds(60))
                .ignoreExceptionsInstanceOf(ClusterException.class)
                .until(() -> etcd.keys().set(key, value) != null);
    }

    private static EtcdV2Client client(RealEtcd cluster, Duration responseTimeout) {
        return Transports.clientWithDefaultTimes()
                .endpoints(cluster.endpoints())
                .responseTimeout(responseTimeout)
                .build();
    }
}
