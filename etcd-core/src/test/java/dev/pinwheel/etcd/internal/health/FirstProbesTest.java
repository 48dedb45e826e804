package dev.pinwheel.etcd.internal.health;

import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.internal.client.FakeMember;
import dev.pinwheel.etcd.internal.client.FakeNetwork;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.internal.client.VirtualTime;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a new client decides which cluster ID to trust, by probing its endpoints and counting votes (C10.1). */
class FirstProbesTest {
    private static final String[] ABC = {"http://a:1", "http://b:1", "http://c:1"};

    private final FakeMember empty = FakeMember.empty();
    private final FakeMember ours = new FakeMember();
    private volatile boolean refusesEmptyTransactions;

    @ParameterizedTest
    @CsvSource({
        "ours ours ours, 0, a",
        "silent ours ours, 0, a",
        "ours ours silent silent, 100, a",
        "empty down down, 0, f",
        "empty ours down, 0, a",
        "empty slow slow, 3000, a",
        "empty ours silent, 5000, a",
        "empty silent silent, 5000, f"
    })
    void firstCall_waitsOnlyForWhatCanChangeTheResult(String members, int millis, String cluster) {
        List<String> kinds = List.of(members.split(" ", -1));
        FakeNetwork network = new FakeNetwork(at -> serverOf(kinds.get(at.charAt(0) - 'a')));
        String[] endpoints = IntStream.range(0, kinds.size())
                .mapToObj(i -> "http://" + (char) ('a' + i) + ":1")
                .toArray(String[]::new);
        try (EtcdClient client = network.client(endpoints).build()) {
            assertTakes(millis, () -> assertThat(clusterOf(client)).isEqualTo(cluster));
        }
        assertThat(ours.count("Txn") + empty.count("Txn")).isZero();
    }

    private Function<HttpRequest, Reaction> serverOf(String kind) {
        return switch (kind) {
            case "ours" -> ours;
            case "empty" -> empty;
            case "down" -> _ -> ScriptedTransport.refuse();
            case "slow" -> request -> onlyFirst(request, new Reaction.Late(Duration.ofSeconds(3), ours.apply(request)));
            default -> request -> onlyFirst(request, ScriptedTransport.silence());
        };
    }

    /**
     * Applies the fault only to the MemberList probe, so that a call's duration shows how long the cluster ID vote
     * took.
     */
    private Reaction onlyFirst(HttpRequest request, Reaction toVote) {
        return FakeMember.is(request, "MemberList") ? toVote : ours.apply(request);
    }

    @Test
    void trueMember_thatAnswersAfterTheEnd_beatsTheEmptyOne() {
        Function<HttpRequest, Reaction> late =
                request -> onlyFirst(request, new Reaction.Late(Duration.ofSeconds(6), ours.apply(request)));
        FakeNetwork network = new FakeNetwork(Map.of("a", empty, "b", late, "c", serverOf("down"))::get);
        try (EtcdClient client = network.client(ABC).build()) {
            assertThat(clusterOf(client)).isEqualTo("f");
            VirtualTime.pass(Duration.ofMillis(1100));

            assertThat(clusterOf(client)).isEqualTo("a");
        }
    }

    @Test
    void health_thatCannotWaitForTheVote_doubtsTheLoneMember() {
        FakeNetwork network = new FakeNetwork(at -> serverOf(at.equals("a") ? "empty" : "slow"));
        try (EtcdClient client = network.client(ABC).build()) {
            assertThat(client.withDeadline(Duration.ofSeconds(2)).health().endpoints())
                    .filteredOn(endpoint -> !endpoint.isHealthy())
                    .singleElement()
                    .satisfies(lone -> assertThat(lone.description()).startsWith("is the only member of its cluster"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void trueMembers_whoseListNeedsALogin_stillVote(boolean hasPassword) {
        ours.refusal = "etcdserver: no leader";
        EtcdClient.Builder builder = secured().client(ABC);
        try (EtcdClient client = (hasPassword ? builder.credentials("ann", "secret") : builder).build()) {
            assertThatThrownBy(() -> client.kv().put("k", "v")).isInstanceOf(EtcdException.class);
        }
        assertThat(empty.count("Put")).isZero();
    }

    @Test
    void probeWithoutToken_thatEtcdRefuses_changesNothing() {
        refusesEmptyTransactions = true;
        Function<HttpRequest, Reaction> slowLogin = request -> FakeMember.is(request, "Authenticate")
                ? new Reaction.Late(Duration.ofMillis(1500), withUsers(request))
                : withUsers(request);
        FakeNetwork network = new FakeNetwork(at -> at.equals("a") ? this::withoutUsers : slowLogin);
        try (EtcdClient client =
                network.client(ABC).credentials("ann", "secret").build()) {
            assertTakes(1500, () -> assertThat(clusterOf(client)).isEqualTo("a"));
        }
        assertThat(network.transport().count("b", "/etcdserverpb.KV/Txn")).isOne();
    }

    @ParameterizedTest // K4.2
    @ValueSource(strings = {"https://a:1,https://b:1,https://c:1", "https://etcd:1"})
    void login_thatEndsAtTheEmptyMember_keepsTheToken(String endpoints) {
        ours.refusal = "etcdserver: no leader";
        FakeNetwork network = secured().name("etcd", "10.0.0.1", "10.0.0.2", "10.0.0.3");
        try (EtcdClient client =
                network.client(endpoints).credentials("ann", "secret").build()) {
            assertThatThrownBy(() -> client.kv().get("k")).isInstanceOf(ClusterException.class);
            ours.refusal = "";

            assertThat(clusterOf(client)).isEqualTo("a");
        }
    }

    /** Returns a network in which the first member has lost its data, and the other two require a login. */
    private FakeNetwork secured() {
        return new FakeNetwork(at -> at.equals("a") || at.equals("10.0.0.1") ? this::withoutUsers : this::withUsers);
    }

    private Reaction withoutUsers(HttpRequest request) {
        return FakeMember.is(request, "Authenticate")
                ? ScriptedTransport.grpcError(9, "etcdserver: authentication is not enabled")
                : empty.apply(request);
    }

    private Reaction withUsers(HttpRequest request) {
        if (FakeMember.is(request, "Authenticate") && ours.refusal.isEmpty()) {
            return new Reaction.Grpc(
                    ours.message((byte) (2 << 3 | 2), (byte) 1, (byte) 't'), Headers.of("grpc-status", "0"));
        }
        String token = request.headers().first("token").orElse("");
        boolean lacksLeader =
                !ours.refusal.isEmpty() && request.headers().first("hasleader").isPresent();
        boolean isOpen = FakeMember.is(request, "Txn") && !refusesEmptyTransactions;
        if (lacksLeader || isOpen || token.equals("t")) {
            return ours.apply(request);
        }
        if (token.isEmpty() && request.uri().getScheme().equals("https")) {
            // Without a token, etcd takes the user from the client certificate, which does not name one here.
            return ScriptedTransport.grpcError(7, "etcdserver: permission denied");
        }
        return ScriptedTransport.grpcError(3, "etcdserver: user name is empty");
    }

    private static String clusterOf(EtcdClient client) {
        return client.kv().get(Get.key("k")).header().clusterId();
    }
}
