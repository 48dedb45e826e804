package dev.pinwheel.etcd.internal.health;

import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EndpointEvent;
import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.EndpointHealth;
import dev.pinwheel.etcd.internal.client.FakeMember;
import dev.pinwheel.etcd.internal.client.FakeNetwork;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.VirtualTime;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests an endpoint whose hostname resolves to several IP addresses (F18). */
class SeveralAddressesTest {
    private static final URI ENDPOINT = URI.create("http://etcd:1");

    private final FakeMember first = new FakeMember();
    private final FakeMember second = new FakeMember();
    private final FakeMember third = new FakeMember();
    private final Map<String, FakeMember> members = Map.of("127.0.0.1", first, "127.0.0.2", second, "127.0.0.3", third);
    private final FakeNetwork network = new FakeNetwork(
                    at -> members.containsKey(at) ? members.get(at) : _ -> ScriptedTransport.refuse())
            .name("etcd", "127.0.0.1", "127.0.0.2");
    private final List<String> events = new CopyOnWriteArrayList<>();

    private EtcdClient client() {
        ClientListener listener = new ClientListener() {
            @Override
            public void endpointSuspected(EndpointEvent event) {
                events.add("suspected " + event.endpoint());
            }

            @Override
            public void failedOver(EndpointEvent event) {
                events.add("answered by " + event.endpoint());
            }
        };
        return network.client(ENDPOINT.toString()).listener(listener).build();
    }

    @Test
    void firstAddressHangs_nameStaysOneHealthyEndpoint() {
        first.hangs = true;
        try (EtcdClient client = client()) {
            client.kv().get("k");
            client.kv().put("k", "v");
            assertThat(second.count("Put")).isEqualTo(1);
            assertThat(client.endpoints()).containsExactly(ENDPOINT);
            assertThat(client.health().endpoints())
                    .singleElement()
                    .returns(ENDPOINT, EndpointHealth::endpoint)
                    .matches(EndpointHealth::isHealthy);
            assertThat(client.clientStats().endpoints()).isEqualTo(1);
            assertThat(client.clientStats().suspects()).isZero();
            await().untilAsserted(() -> assertThat(events).containsExactly("answered by " + ENDPOINT));
        }
    }

    @Test
    void firstAddressIsLearner_writeGoesToNext() {
        first.refusal = "etcdserver: rpc not supported for learner";
        try (EtcdClient client = client()) {
            client.kv().put("k", "v");
        }
        assertThat(second.count("Put")).isEqualTo(1);
    }

    @Test // F18.2
    void idleClient_learnsNewAddresses_beforeItsNextCall() {
        try (EtcdClient client = client()) {
            client.kv().get("k");
            network.name("etcd", "127.0.0.3", "127.0.0.9");
            first.hangs = true;
            second.hangs = true;
            VirtualTime.pass(Duration.ofSeconds(31));

            client.kv().put("k", "v");
        }
        assertThat(third.count("Put")).isEqualTo(1);
    }

    @Test
    void allAddressesFail_newOnesAreFound() {
        network.name("etcd", "127.0.0.8", "127.0.0.9");
        try (EtcdClient client = client()) {
            ClusterException failed = catchThrowableOfType(
                    ClusterException.class, () -> client.kv().get("k"));
            assertThat(failed.failures()).extracting(EndpointFailure::endpoint).containsOnly(ENDPOINT);
            assertThat(failed).hasMessageContainingAll("at 127.0.0.8: ", "at 127.0.0.9: ");

            network.name("etcd", "127.0.0.9", "127.0.0.3");
            await().ignoreException(ClusterException.class)
                    .until(() -> client.kv().get("k").isEmpty());
        }
        assertThat(third.count("Range")).isPositive();
    }

    @Test
    void firstIpVersionDropsPackets_otherOneIsUsed() {
        FakeNetwork dual = new FakeNetwork(
                        at -> at.contains(":") ? second : _ -> ScriptedTransport.silenceWhileConnecting())
                .name("etcd", "127.0.0.1", "::1");
        try (EtcdClient client = dual.client(ENDPOINT.toString()).build()) {
            client.kv().get("k");
            assertTakes(0, () -> client.kv().put("k", "v"));
        }
        assertThat(second.count("Put")).isEqualTo(1);
    }

    @ParameterizedTest // F18.1
    @ValueSource(strings = {"localhost", "etcd.localhost"})
    void localhost_isLeftToTheTransport(String name) {
        FakeNetwork local = new FakeNetwork(_ -> first).name(name, "::1", "127.0.0.1");
        try (EtcdClient client = local.client("http://" + name + ":1").build()) {
            client.kv().get("k");
        }
        assertThat(local.transport().sent())
                .isNotEmpty()
                .allMatch(request -> request.route().address().isEmpty());
    }

    @Test
    void slowRead_hasItsWholeDeadlineAtOneAddress() {
        FakeNetwork slow = new FakeNetwork(_ -> _ -> ScriptedTransport.silence())
                .name("etcd", "127.0.0.1", "127.0.0.2", "127.0.0.3");
        EtcdClient.Builder builder = slow.client(ENDPOINT.toString())
                .livenessProbeAfter(Duration.ZERO)
                .quorumProbeInterval(Duration.ZERO);
        try (EtcdClient client = builder.deadline(Duration.ofSeconds(1)).build()) {
            assertTakes(
                    1_000,
                    () -> assertThatThrownBy(() -> client.kv().get("k")).isInstanceOf(DeadlineExceededException.class));
        }
        assertThat(slow.transport().sent()).hasSize(1);
    }
}
