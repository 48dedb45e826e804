package dev.pinwheel.etcd.internal.v2;

import static dev.pinwheel.etcd.internal.client.ScriptedClients.clientOf;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.etcd;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.refuse;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silence;
import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.internal.client.VirtualTime;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.Versions;
import dev.pinwheel.etcd.v2.stats.LeaderStats;
import dev.pinwheel.etcd.v2.stats.SelfStats;
import dev.pinwheel.etcd.v2.stats.StoreStats;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatsTest {
    private static final Reaction NOT_LEADER = etcd(403, "{\"message\":\"not current leader\"}");
    private static final Reaction LEADER = etcd(
            200,
            "{\"leader\":\"8e9e05c52164694d\",\"followers\":{\"1\":{\"latency\":{\"current\":0.5,\"average\":1.25,"
                    + "\"standardDeviation\":0,\"minimum\":0.000125,\"maximum\":2000},\"counts\":{\"fail\":3,\"success\":9}},"
                    + "\"2\":{\"latency\":{\"current\":0,\"average\":0,\"standardDeviation\":0,"
                    + "\"minimum\":9223372036854775808,\"maximum\":0},\"counts\":{\"fail\":7,\"success\":0}}}}");

    private final ScriptedTransport transport = new ScriptedTransport();
    private final EtcdV2Client client = clientOf(transport, "a", "b", "c").build();

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void version_isReadFromTheServer() {
        transport.on("a", etcd(200, "{\"etcdserver\":\"3.4.23\",\"etcdcluster\":\"not_decided\"}"));

        assertThat(client.version()).isEqualTo(new Versions("3.4.23", "not_decided"));
        assertThat(join(client.async().version())).isEqualTo(client.version());
    }

    @Test
    void self() {
        transport.on(
                "a",
                etcd(
                        200,
                        "{\"name\":\"m1\",\"id\":\"abc\",\"state\":\"StateFollower\","
                                + "\"startTime\":\"2026-11-22T07:42:20.123456789+01:00\",\"leaderInfo\":{\"leader\":\"def\","
                                + "\"uptime\":\"2m3.5s\",\"startTime\":\"0001-01-01T00:00:00Z\"},"
                                + "\"recvAppendRequestCnt\":5,\"recvPkgRate\":1.5,\"recvBandwidthRate\":1e2,"
                                + "\"sendAppendRequestCnt\":0}"));

        assertThat(client.stats().self())
                .isEqualTo(new SelfStats(
                        "abc",
                        "m1",
                        "StateFollower",
                        Instant.parse("2026-11-22T06:42:20.123456789Z"),
                        new SelfStats.Leader("def", Duration.ofMillis(123_500), Instant.parse("0001-01-01T00:00:00Z")),
                        new SelfStats.Traffic(5, 1.5, 100),
                        new SelfStats.Traffic(0, 0, 0)));
    }

    @Test
    void leaderSearch_leavesThePin() {
        transport.on("a", NOT_LEADER).on("b", refuse()).on("c", LEADER);

        LeaderStats stats = client.stats().leader();

        assertThat(transport.hosts()).containsExactly("a", "b", "c");
        assertThat(join(client.async().stats().leader())).isEqualTo(stats);
        assertThat(client.endpoints().get(0).getHost()).isEqualTo("a");
        assertThat(stats)
                .isEqualTo(new LeaderStats(
                        "8e9e05c52164694d",
                        Map.of(
                                "1",
                                new LeaderStats.Follower(
                                        new LeaderStats.Latency(
                                                Duration.ofNanos(500_000),
                                                Duration.ofNanos(1_250_000),
                                                Duration.ZERO,
                                                Optional.of(Duration.ofNanos(125)),
                                                Duration.ofSeconds(2)),
                                        9,
                                        3),
                                "2",
                                new LeaderStats.Follower(
                                        new LeaderStats.Latency(
                                                Duration.ZERO,
                                                Duration.ZERO,
                                                Duration.ZERO,
                                                Optional.empty(),
                                                Duration.ZERO),
                                        0,
                                        7))));
    }

    @Test
    void noLeaderAmongTheEndpoints_namesEachOne() {
        transport.on("a", NOT_LEADER).on("b", refuse()).on("c", NOT_LEADER);

        assertThatThrownBy(() -> client.stats().leader())
                .isInstanceOf(ClusterException.class)
                .hasMessageStartingWith("GET /v2/stats/leader failed: no endpoint responded as the leader")
                .hasMessageContaining("1. http://a:2379  403: not current leader")
                .hasMessageContaining("2. http://b:2379  cannot connect")
                .hasMessageContaining("3. http://c:2379  403: not current leader");
        assertThatThrownBy(() -> join(client.async().stats().leader()))
                .hasCauseInstanceOf(ClusterException.class)
                .hasMessageContaining("GET /v2/stats/leader failed: no endpoint responded as the leader");
    }

    @Test // F12
    void deadline_limitsTheWholeSearch() {
        transport.on("a", NOT_LEADER).on("b", silence()).on("c", NOT_LEADER);

        assertTakes(
                200,
                () -> assertThatThrownBy(() -> client.withDeadline(Duration.ofMillis(200))
                                .stats()
                                .leader())
                        .isInstanceOf(DeadlineExceededException.class));
        assertTakes(
                200,
                () -> assertThatThrownBy(() -> join(client.withDeadline(Duration.ofMillis(200))
                                .async()
                                .stats()
                                .leader()))
                        .hasCauseInstanceOf(DeadlineExceededException.class));
    }

    @ParameterizedTest
    @CsvSource({"2000, 250", "200, 100"})
    void leader_behindHungFollowers_isFoundWithinTheDeadline(long deadline, long expected) {
        transport.on("a", silence()).on("b", silence()).on("c", LEADER);
        EtcdV2Client limited = client.withDeadline(Duration.ofMillis(deadline));

        assertTakes(
                expected, () -> assertThat(limited.stats().leader().followers()).hasSize(2));
        assertTakes(
                expected,
                () -> assertThat(join(limited.async().stats().leader()).followers())
                        .hasSize(2));
        assertThat(transport.aborted()).isEqualTo(4);
    }

    @Test
    void slowLeader_getsTheWholeDeadline() {
        transport
                .on("a", new Reaction.Late(Duration.ofMillis(900), LEADER))
                .on("b", NOT_LEADER)
                .on("c", refuse());

        assertTakes(
                900, () -> client.withDeadline(Duration.ofSeconds(1)).stats().leader());
    }

    @Test
    void cancelledLeaderSearch_abortsAllRequests() {
        transport.onAny(_ -> silence());
        CompletableFuture<LeaderStats> search = client.async().stats().leader();
        VirtualTime.pass(Duration.ofMillis(300));

        search.cancel(true);

        assertThat(transport.aborted()).isEqualTo(3);
    }

    @Test
    void storeStats_nameTheirEndpoint() {
        transport.on("a", refuse()).on("b", store());

        assertThat(client.stats().store())
                .isEqualTo(new StoreStats(
                        count(1),
                        count(3),
                        count(9),
                        count(7),
                        count(5),
                        count(11),
                        count(13),
                        15,
                        16,
                        URI.create("http://b:2379")));
    }

    private static StoreStats.Count count(long success) {
        return new StoreStats.Count(success, success + 1);
    }

    private static Reaction store() {
        return etcd(
                200,
                "{\"getsSuccess\":1,\"getsFail\":2,\"setsSuccess\":3,\"setsFail\":4,\"deleteSuccess\":5,\"deleteFail\":6,"
                        + "\"updateSuccess\":7,\"updateFail\":8,\"createSuccess\":9,\"createFail\":10,"
                        + "\"compareAndSwapSuccess\":11,\"compareAndSwapFail\":12,\"compareAndDeleteSuccess\":13,"
                        + "\"compareAndDeleteFail\":14,\"expireCount\":15,\"watchers\":16}");
    }

    @Test
    void statsAt_useOneEndpoint_withoutCredentials() {
        transport.on("c", store());
        try (EtcdV2Client root = clientOf(transport, "a", "b")
                .credentials(new Credentials("root", "pw"))
                .build()) {
            assertThat(root.stats().at(URI.create("http://c:2379")).store().endpoint())
                    .isEqualTo(URI.create("http://c:2379"));
            assertThat(join(root.async().stats().at(URI.create("http://c:2379")).store())
                            .endpoint())
                    .isEqualTo(URI.create("http://c:2379"));
            assertThatThrownBy(
                            () -> root.stats().at(URI.create("http://b:2379")).self())
                    .isInstanceOf(ClusterException.class)
                    .hasMessageContaining("1 of 1 endpoints tried");
        }
        assertThat(transport.hosts()).containsExactly("c", "c", "b");
        assertThat(transport.sent())
                .allSatisfy(request ->
                        assertThat(request.headers().first("Authorization")).isEmpty());
    }

    @Test // F1
    void statsAtAnUnusableEndpoint_areRefused() {
        assertThatThrownBy(() -> client.stats().at(URI.create("localhost:2379")))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> client.async().stats().at(URI.create("/")))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test // E8
    void closedClient_viewsThrowToo() {
        var view = client.stats().at(URI.create("http://a:2379"));
        client.close();

        assertThatThrownBy(view::self).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> client.async().stats().leader()).isInstanceOf(IllegalStateException.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "200 | {} | \"leaderInfo\" is missing or not an object",
                "200 | {\"leaderInfo\":{},\"id\":\"1\",\"name\":\"m\",\"state\":\"s\",\"startTime\":\"soon\"} | not a"
                        + " time",
                "403 | {\"message\":\"not allowed\"} | an error that etcd does not return for this request",
                "404 | <html> | a body that is not valid etcd JSON",
                "304 | '' | a status that etcd does not use",
            })
    // E7
    void malformedResponse_isInvalid(int status, String body, String fault) {
        transport.on("a", etcd(status, body));

        assertThatThrownBy(() -> client.stats().self())
                .isInstanceOf(InvalidResponseException.class)
                .hasMessageContaining(fault);
    }
}
