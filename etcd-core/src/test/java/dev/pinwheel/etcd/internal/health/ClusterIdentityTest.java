package dev.pinwheel.etcd.internal.health;

import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.EndpointHealth;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the client handles endpoints from a different cluster, and clusters restored from backup (C10, F16). */
class ClusterIdentityTest {
    private static final String[] ABC = {"http://a:1", "http://b:1", "http://c:1"};

    private final FakeMember a = new FakeMember();
    private final FakeMember b = new FakeMember();
    private final FakeMember c = new FakeMember();
    private final FakeNetwork network = new FakeNetwork(Map.of("a", a, "b", b, "c", c)::get);

    private static String clusterOf(EtcdClient client) {
        return client.kv().get(Get.key("k")).header().clusterId();
    }

    @Test
    void memberThatStartsAnew_getsNoCallsUntilItReturns() {
        try (EtcdClient client = network.client(ABC).build()) {
            client.kv().get("k");
            a.cluster = FakeMember.FOREIGN;
            assertThat(clusterOf(client)).isEqualTo("a");
            assertThat(client.health().endpoints())
                    .filteredOn(one -> !one.isHealthy())
                    .singleElement()
                    .returns(
                            "belongs to cluster f, but this client uses cluster a."
                                    + " If you meant to switch clusters, call setEndpoints",
                            EndpointHealth::description);

            b.refusal = "etcdserver: no leader";
            c.refusal = "etcdserver: no leader";
            ClusterException failed = catchThrowableOfType(
                    ClusterException.class, () -> client.kv().put("k", "v"));
            assertThat(failed.outcome()).isEqualTo(Outcome.NOT_APPLIED);
            assertThat(a.count("Put")).isZero();

            a.cluster = FakeMember.OURS;
            await().ignoreException(ClusterException.class)
                    .until(() -> client.kv().put("k", "v").header().revision() > 0);
        }
    }

    @Test
    void write_thatReachesForeignMember_isInDoubt() {
        try (EtcdClient client = network.client(ABC).build()) {
            client.kv().get("k");
            a.cluster = FakeMember.FOREIGN;
            ClusterException failed = catchThrowableOfType(
                    ClusterException.class, () -> client.kv().put("k", "v"));
            assertThat(failed.outcome()).isEqualTo(Outcome.UNKNOWN);
        }
        assertThat(b.count("Put") + c.count("Put")).isZero();
    }

    @Test
    void newClient_prefersClusterOfMostEndpoints() {
        a.cluster = FakeMember.FOREIGN;
        try (EtcdClient client = network.client(ABC).build()) {
            await().until(() -> clusterOf(client).equals("a"));
            client.kv().put("k", "v");
        }
        assertThat(a.count("Put")).isZero();
    }

    @Test
    void newClient_doesNotWaitForMajority() {
        b.hangs = true;
        c.hangs = true;
        try (EtcdClient client = network.client(ABC).build()) {
            assertTakes(100, () -> assertThat(clusterOf(client)).isEqualTo("a"));
        }
    }

    @ParameterizedTest
    // If "b" and "c" report the same member ID, they count as one member and do not form a majority.
    @CsvSource({"3, a", "2, f"})
    void strayMemberStartsFirst_clientFollowsTheMajority(long idOfC, String cluster) {
        a.cluster = FakeMember.FOREIGN;
        b.id = 2;
        c.id = idOfC;
        List.of(b, c).forEach(member -> member.hangs = true);
        try (EtcdClient client = network.client(ABC).build()) {
            assertThat(clusterOf(client)).isEqualTo("f");
            VirtualTime.pass(Duration.ofMinutes(1));
            List.of(b, c).forEach(member -> member.hangs = false);
            VirtualTime.pass(Duration.ofSeconds(33));
            assertThat(clusterOf(client)).isEqualTo(cluster);
        }
    }

    @Test
    void slowMajority_isFollowed() {
        a.cluster = FakeMember.FOREIGN;
        b.id = 2;
        c.id = 3;
        FakeNetwork slow = new FakeNetwork(Map.of("a", a, "b", after(2_500, b), "c", after(2_500, c))::get);
        try (EtcdClient client =
                slow.client(ABC).responseTimeout(Duration.ofSeconds(10)).build()) {
            assertThat(clusterOf(client)).isEqualTo("f");
            VirtualTime.pass(Duration.ofMinutes(2));

            assertThat(clusterOf(client)).isEqualTo("a");
        }
    }

    @Test
    void lateMajority_isFollowedAlthoughAnEndpointHangs() {
        a.cluster = FakeMember.FOREIGN;
        b.id = 2;
        c.id = 3;
        FakeMember d = new FakeMember();
        d.id = 4;
        FakeMember e = new FakeMember();
        e.hangs = true;
        FakeNetwork five = new FakeNetwork(
                Map.of("a", a, "b", after(150, b), "c", after(150, c), "d", after(150, d), "e", e)::get);
        try (EtcdClient client = five.client("http://a:1", "http://b:1", "http://c:1", "http://d:1", "http://e:1")
                .build()) {
            assertThat(clusterOf(client)).isEqualTo("f");
            VirtualTime.pass(Duration.ofMillis(100));

            assertThat(clusterOf(client)).isEqualTo("a");
        }
    }

    private static Function<HttpRequest, Reaction> after(long millis, FakeMember member) {
        return request -> new Reaction.Late(Duration.ofMillis(millis), member.apply(request));
    }

    @Test // F18
    void dualStack_strayMemberStartsFirst_isLeft() {
        a.cluster = FakeMember.FOREIGN;
        b.id = 2;
        c.id = 3;
        List.of(b, c).forEach(member -> member.hangs = true);
        try (EtcdClient client = dualStack()
                .name("b", "10.0.0.2", "fd00::2")
                .name("c", "10.0.0.3", "fd00::3")
                .client(ABC)
                .build()) {
            assertThat(clusterOf(client)).isEqualTo("f");
            VirtualTime.pass(Duration.ofMinutes(1));
            List.of(b, c).forEach(member -> member.hangs = false);
            VirtualTime.pass(Duration.ofSeconds(33));

            assertThat(clusterOf(client)).isEqualTo("a");
        }
    }

    @Test // F18
    void dualStack_strayMember_doesNotConfirmItsOwnCluster() {
        a.cluster = FakeMember.FOREIGN;
        b.id = 2;
        c.id = 3;
        List.of(b, c).forEach(member -> member.hangs = true);
        try (EtcdClient client = dualStack().client(ABC).build()) {
            assertThat(clusterOf(client)).isEqualTo("f");
            VirtualTime.pass(Duration.ofMinutes(1));
            List.of(b, c).forEach(member -> member.hangs = false);
            VirtualTime.pass(Duration.ofSeconds(33));

            assertThat(clusterOf(client)).isEqualTo("a");
        }
    }

    @Test // F18
    void dualStack_strayMember_doesNotOutvoteAnother() {
        a.cluster = FakeMember.FOREIGN;
        try (EtcdClient client = dualStack().client("http://b:1", "http://a:1").build()) {
            assertThat(clusterOf(client)).isEqualTo("a");
        }
    }

    /** Returns a network in which the name "a" has an IPv4 and an IPv6 address. */
    private FakeNetwork dualStack() {
        Map<Character, FakeMember> byLastCharacter = Map.of('1', a, '2', b, 'b', b, '3', c, 'c', c);
        return new FakeNetwork(at -> byLastCharacter.get(at.charAt(at.length() - 1))).name("a", "10.0.0.1", "fd00::1");
    }

    @Test
    void majorityThatHasShownOurCluster_doesNotTakeTheClientAway() {
        b.id = 2;
        c.id = 3;
        try (EtcdClient client = network.client(ABC).build()) {
            client.kv().get("k");
            List.of(b, c).forEach(member -> member.cluster = FakeMember.FOREIGN);
            assertThat(client.health().isWhole()).isFalse();
            VirtualTime.pass(Duration.ofMinutes(2));
            assertThat(clusterOf(client)).isEqualTo("a");
        }
    }

    @Test
    void newAddressesOfAnotherCluster_doNotTakeTheClientAway() {
        b.id = 2;
        c.id = 3;
        List.of(b, c).forEach(member -> member.cluster = FakeMember.FOREIGN);
        FakeNetwork named =
                new FakeNetwork(at -> Map.of("10.0.0.4", b, "10.0.0.5", c).getOrDefault(at, a));
        named.name("etcd", "10.0.0.1", "10.0.0.2", "10.0.0.3");
        try (EtcdClient client = named.client("http://etcd:1").build()) {
            client.kv().get("k");
            named.name("etcd", "10.0.0.1", "10.0.0.4", "10.0.0.5");

            for (int i = 0; i < 10; i++) {
                VirtualTime.pass(Duration.ofSeconds(20));
                client.health();
                assertThat(clusterOf(client)).isEqualTo("a");
            }
        }
        assertThat(b.count("MemberList") + b.count("Range")).isPositive();
    }

    @Test
    void allEndpointsRestored_clientFollows() {
        try (EtcdClient client = network.client(ABC).build()) {
            client.kv().get("k");
            List.of(a, b, c).forEach(member -> member.cluster = FakeMember.FOREIGN);
            await().ignoreException(ClusterException.class)
                    .until(() -> clusterOf(client).equals("f"));
            assertThat(client.health().isWhole()).isTrue();
        }
    }

    @Test // C10.3
    void reusedAddress_inALongOutage_getsNoWrite() {
        try (EtcdClient client = network.client(ABC).build()) {
            client.kv().get("k");
            replaceClusterBy(client, List.of(a));

            assertThatThrownBy(() -> client.kv().put("k", "v")).hasMessageContaining("call setEndpoints");
            assertThat(a.count("Put")).isZero();

            List.of(b, c).forEach(member -> member.hangs = false);
            assertThat(clusterOf(client)).isEqualTo("a");
        }
    }

    @Test // C10.3
    void otherCluster_atOneOfTwoAddresses_isNotFollowed() {
        try (EtcdClient client = network.client("http://a:1", "http://b:1").build()) {
            client.kv().get("k");
            replaceClusterBy(client, List.of(a));

            assertThatThrownBy(() -> clusterOf(client)).hasStackTraceContaining("call setEndpoints");
        }
    }

    @Test // C10.3
    void otherCluster_atTwoOfThreeAddresses_isFollowed() {
        try (EtcdClient client = network.client(ABC).build()) {
            client.kv().get("k");
            replaceClusterBy(client, List.of(a, b));

            assertThat(clusterOf(client)).isEqualTo("f");
        }
    }

    @Test // C10.3
    void otherCluster_atOneOfThreeAddresses_isFollowedAfterSetEndpoints() {
        try (EtcdClient client = network.client(ABC).build()) {
            client.kv().get("k");
            replaceClusterBy(client, List.of(a));

            client.setEndpoints("http://a:1");

            assertThat(clusterOf(client)).isEqualTo("f");
        }
    }

    /** Moves some members to another cluster, lets the others hang, and gives the client time to notice. */
    private void replaceClusterBy(EtcdClient client, List<FakeMember> others) {
        List.of(a, b, c).forEach(member -> member.hangs = !others.contains(member));
        others.forEach(member -> member.cluster = FakeMember.FOREIGN);
        assertThatThrownBy(() -> clusterOf(client)).isInstanceOf(EtcdException.class);
        VirtualTime.pass(Duration.ofMinutes(3));
    }

    @Test
    void foreignMemberBehindBalancer_isLeft() {
        AtomicInteger chosen = new AtomicInteger();
        FakeNetwork balanced = new FakeNetwork(_ -> chosen.getAndIncrement() < 3 ? a : b);
        try (EtcdClient client = balanced.client("http://etcd:1").build()) {
            client.kv().get("k");
            a.cluster = FakeMember.FOREIGN;
            assertThat(await().ignoreException(ClusterException.class).until(() -> clusterOf(client), _ -> true))
                    .isEqualTo("a");
        }
    }

    @Test
    void setEndpoints_resetsIdentity() {
        b.cluster = FakeMember.FOREIGN;
        try (EtcdClient client = network.client("http://a:1").build()) {
            client.kv().get("k");
            client.setEndpoints("http://b:1");
            assertThat(client.kv().put("k", "v").header().clusterId()).isEqualTo("f");
        }
    }

    @Test
    void setEndpoints_duringFirstProbes_dropsTheirAnswers() {
        c.hangs = true;
        try (EtcdClient client = network.client(ABC).build()) {
            client.kv().get("k");
            List.of(a, b).forEach(member -> member.cluster = FakeMember.FOREIGN);
            client.setEndpoints("http://a:1", "http://b:1");
            VirtualTime.pass(Duration.ofSeconds(30)); // Wait for the probe of "c" to time out.

            assertThat(client.kv().put("k", "v").header().clusterId()).isEqualTo("f");
        }
    }

    @Test
    void clusterIdZero_isIgnored() {
        try (EtcdClient client = network.client("http://a:1").build()) {
            client.kv().get("k");
            a.cluster = 0;
            assertThat(client.kv().put("k", "v").header().clusterId()).isEqualTo("0");
        }
    }

    @Test
    void monotonicReads_afterRestore_readAgain() {
        try (EtcdClient client = network.client("http://a:1").monotonicReads().build()) {
            client.kv().get("k");
            a.revision = 7;
            assertThat(client.kv().get(Get.key("k")).header().revision()).isEqualTo(7);

            a.revision = 5;
            Get local = Get.key("k").serializable();
            assertThat(client.kv().get(local).header().revision()).isEqualTo(5);
        }
    }

    @Test
    void monotonicReads_behindBalancerOfRequests_neverGoBack() {
        b.revision = 90;
        FakeNetwork balanced = new FakeNetwork(
                _ -> request -> (request.headers().first("hasleader").isPresent() ? a : b).apply(request));
        try (EtcdClient client =
                balanced.client("http://etcd:1").monotonicReads().build()) {
            client.kv().get("k");
            await().until(() -> {
                assertThatThrownBy(() -> client.kv().get(Get.key("k").serializable()))
                        .hasMessageContaining("stale response");
                return a.count("Range") > 3;
            });
        }
    }

    @Test
    void newClientWithPassword_logsInAtItsOwnCluster() {
        a.cluster = FakeMember.FOREIGN;
        FakeNetwork secured = new FakeNetwork(at -> at.equals("a") ? this::withoutUsers : this::withUsers);
        try (EtcdClient client =
                secured.client(ABC).credentials("ann", "secret").build()) {
            await().until(() -> clusterOf(client).equals("a"));
            assertThat(client.health().isWhole()).isFalse();
        }
    }

    private Reaction withoutUsers(HttpRequest request) {
        return FakeMember.is(request, "Authenticate")
                ? ScriptedTransport.grpcError(9, "etcdserver: authentication is not enabled")
                : a.apply(request);
    }

    private Reaction withUsers(HttpRequest request) {
        if (FakeMember.is(request, "Authenticate")) {
            byte[] token = {0, 0, 0, 0, 3, 2 << 3 | 2, 1, 't'};
            return new Reaction.Grpc(token, Headers.of("grpc-status", "0"));
        }
        return request.headers().first("token").isPresent()
                ? b.apply(request)
                : ScriptedTransport.grpcError(3, "etcdserver: user name is empty");
    }
}
