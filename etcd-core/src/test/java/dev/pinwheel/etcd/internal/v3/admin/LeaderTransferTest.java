package dev.pinwheel.etcd.internal.v3.admin;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.grpcError;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.refuse;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.reset;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silenceWhileConnecting;
import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.internal.client.VirtualTime;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.Route;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests {@code moveLeader}. The client's endpoints are "a", "b" and "c", but the member list advertises the leader on a
 * different host, named "leader".
 */
class LeaderTransferTest {
    private static final String MOVE = "/etcdserverpb.Maintenance/MoveLeader";
    private static final Reaction NOT_LEADER = grpcError(9, "etcdserver: not leader");
    private static final Reaction DONE = success("");
    private static final Reaction STATUS = success("\12\0\40\1"); // Member 1 is the leader.
    private static final Reaction MEMBERS = success("\22\23\10\1\42\17http://leader:1");

    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final ScriptedTransport transport = etcd.transport();
    private final Map<String, Supplier<Reaction>> moves = new ConcurrentHashMap<>(Map.of("leader", () -> DONE));

    @BeforeEach
    void scriptCluster() {
        transport.onAny(request -> switch (request.uri().getPath()) {
            case MOVE ->
                moves.getOrDefault(request.uri().getHost(), () -> NOT_LEADER).get();
            case "/etcdserverpb.Cluster/MemberList" -> MEMBERS;
            default -> STATUS;
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "waitForReady", "short deadline", "endpoint down"})
    void leaderIsNoEndpoint_isAskedImmediately(String situation) {
        EtcdClient.Builder builder = etcd.builder();
        switch (situation) {
            case "waitForReady" -> builder.waitForReady();
            case "short deadline" -> builder.deadline(Duration.ofMillis(500));
            case "endpoint down" -> moves.put("b", () -> refuse());
            default -> {}
        }

        assertTakes(0, () -> moveLeader(builder));

        assertThat(transport.count("leader", MOVE)).isOne();
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 5"})
    void advertisedUrlIsUnreachable_waitsForTheLeadersEndpoint(boolean waitsForReady, int downForSeconds) {
        moves.put("leader", () -> silenceWhileConnecting());
        moves.put("b", () -> VirtualTime.elapsed().toSeconds() < downForSeconds ? refuse() : DONE);

        moveLeader(
                waitsForReady ? etcd.builder().waitForReady() : etcd.builder().deadline(Duration.ofSeconds(2)));

        assertThat(transport.hosts()).endsWith("b");
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_APPLIED", "UNKNOWN"})
    void leaderStaysUnreachable_reportsTheOutcomeOfAllAttempts(Outcome outcome) {
        AtomicBoolean losesResponse = new AtomicBoolean(outcome == Outcome.UNKNOWN);
        moves.put("leader", () -> losesResponse.getAndSet(false) ? reset() : refuse());

        assertThatThrownBy(() -> moveLeader(etcd.builder()))
                .hasMessageContaining("http://leader:1")
                .isInstanceOfSatisfying(
                        ClusterException.class,
                        failure -> assertThat(failure.outcome()).isEqualTo(outcome));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void leadersEndpointIsDownUntilTheDeadline_reportsTheOutage(boolean waitsForReady) {
        transport.on("b", refuse()).on("leader", silenceWhileConnecting());
        EtcdClient.Builder builder = etcd.builder().deadline(Duration.ofSeconds(waitsForReady ? 1 : 3));

        assertThatThrownBy(() -> moveLeader(waitsForReady ? builder.waitForReady() : builder))
                .isInstanceOf(ClusterException.class)
                .hasMessageContaining("http://b:1")
                .hasStackTraceContaining("http://leader:1");
    }

    @Test
    void leaderIsAnEndpointThatDropsPackets_failsAfterOneTimeout() {
        moves.put("leader", () -> silenceWhileConnecting());
        EtcdClient.Builder builder = etcd.builder().endpoints("http://a:1", "http://leader:1");

        assertThatThrownBy(() -> moveLeader(builder)).isInstanceOf(ClusterException.class);

        assertThat(transport.count("leader", MOVE)).isOne();
    }

    @Test
    void leaderHangs_onlyItsSuccessorIsAsked() {
        Reaction both = success("\22\23\10\1\42\17http://leader:1" + "\22\21\10\3\42\15http://hung:1");
        transport.on("hung", silenceWhileConnecting()).on("leader", DONE);
        transport.onAny(request -> switch (request.uri().getPath()) {
            case MOVE -> NOT_LEADER;
            case "/etcdserverpb.Cluster/MemberList" -> both;
            case "/etcdserverpb.KV/Range" ->
                new Reaction.Late(Duration.ofMillis(200), grpcError(7, "etcdserver: permission denied"));
            default -> VirtualTime.elapsed().toMillis() < 200 ? success("\12\0\40\3") : STATUS;
        });

        moveLeader(etcd.builder());

        assertThat(transport.hosts()).contains("leader").doesNotContain("hung");
    }

    @Test
    void electionStartsDuringTheLookup_isWaitedOut() {
        transport.on("leader", DONE).onAny(request -> switch (request.uri().getPath()) {
            case MOVE -> NOT_LEADER;
            case "/etcdserverpb.Cluster/MemberList" -> MEMBERS;
            default -> VirtualTime.elapsed().toSeconds() < 1 ? success("\12\0") : STATUS;
        });

        moveLeader(etcd.builder());

        assertThat(transport.count("leader", MOVE)).isOne();
    }

    @ParameterizedTest // F3.7
    @CsvSource({"refused, false, 2", "dropped, false, 6", "none, false, 2", "dropped, true, 6", "refused, true, 10"})
    void balancerHidesTheMembers_reconnectsUntilItReachesTheLeader(
            String leaderUrl, boolean waitsForReady, int connectionsToFollowers) {
        Set<Route> connections = new HashSet<>();
        transport.withRoutes().on("leader", leaderUrl.equals("dropped") ? silenceWhileConnecting() : refuse());
        transport.onAny(request -> switch (request.uri().getPath()) {
            case MOVE -> {
                connections.add(request.route());
                yield connections.size() > connectionsToFollowers ? DONE : NOT_LEADER;
            }
            case "/etcdserverpb.Cluster/MemberList" -> leaderUrl.equals("none") ? success("\22\2\10\1") : MEMBERS;
            default -> STATUS;
        });
        EtcdClient.Builder builder =
                etcd.builder().endpoints("http://192.0.2.1:1").responseTimeout(Duration.ofSeconds(2));

        moveLeader(waitsForReady ? builder.waitForReady() : builder);

        assertThat(connections).hasSize(connectionsToFollowers + 1);
    }

    private static void moveLeader(EtcdClient.Builder builder) {
        try (EtcdClient client = builder.build()) {
            client.members().moveLeader("2");
        }
    }

    private static Reaction success(String message) {
        byte[] body = ("\0\0\0\0" + (char) message.length() + message).getBytes(ISO_8859_1);
        return new Reaction.Grpc(body, Headers.of("grpc-status", "0"));
    }
}
