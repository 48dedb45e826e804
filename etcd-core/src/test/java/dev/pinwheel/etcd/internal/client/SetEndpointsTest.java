package dev.pinwheel.etcd.internal.client;

import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static dev.pinwheel.etcd.internal.client.VirtualTime.inBackground;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.EndpointSelection;
import dev.pinwheel.etcd.internal.client.FakeCluster.State;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that {@code setEndpoints} overrides endpoints from syncs, SRV lookups and leader selection (C12). */
class SetEndpointsTest {
    private final FakeCluster old = new FakeCluster("old", 0xa);
    private final FakeCluster next = new FakeCluster("next", 0xb);

    @ParameterizedTest
    // These delays catch the sync while it lists the members, probes them, and looks up the leader, respectively.
    @ValueSource(ints = {1, 3, 5})
    void syncInFlight_changesNothing(int millis) {
        try (EtcdClient client =
                builder().endpointSelection(EndpointSelection.LEADER).build()) {
            CompletableFuture<List<URI>> sync = inBackground(client::sync);
            pass(Duration.ofMillis(millis));

            set(client, balancerOf(next));

            assertThat(join(sync)).isEqualTo(balancerOf(next));
            assertThat(client.endpoints()).isEqualTo(balancerOf(next));
        }
    }

    @Test
    void syncInFlight_doesNotPinTheLeader() {
        old.elect(2);
        try (EtcdClient client = builder()
                .keepEndpointOrder()
                .endpointSelection(EndpointSelection.LEADER)
                .build()) {
            client.sync();
            CompletableFuture<List<URI>> sync = inBackground(client::sync);
            pass(Duration.ofMillis(3));

            set(client, old.members());

            assertThat(join(sync)).isEqualTo(old.members());
        }
    }

    @ParameterizedTest // C2.1
    @CsvSource({"nothing, 2", "setEndpoints, 0", "election, 1"})
    void slowProbeOfASuspectLeader_pinsItUnlessOutdated(String duringProbe, int pinned) {
        old.elect(2);
        old.set(2, State.DOWN);
        try (EtcdClient client = builder()
                .keepEndpointOrder()
                .endpointSelection(EndpointSelection.LEADER)
                .build()) {
            client.sync();
            old.set(2, State.SLOW);
            assertThat(client.sync()).endsWith(old.members().get(2));

            if (duringProbe.equals("setEndpoints")) {
                set(client, old.members());
            } else if (duringProbe.equals("election")) {
                old.elect(1);
                client.sync();
            }
            pass(Duration.ofSeconds(1));

            assertThat(client.endpoints()).startsWith(old.members().get(pinned));
        }
    }

    @Test // C6
    void laterSync_doesNotJoinOneThatHangsInTheOldCluster() {
        old.setAll(State.HUNG);
        try (EtcdClient client = builder().build()) {
            CompletableFuture<List<URI>> hung = inBackground(client::sync);

            set(client, balancerOf(next));

            assertTakes(4, () -> assertThat(client.sync()).hasSameElementsAs(next.members()));
            assertThat(hung).isNotDone();
        }
    }

    @Test
    void laterCall_doesNotJoinALoginThatHangsInTheOldCluster() {
        old.requireLogin();
        next.requireLogin();
        try (EtcdClient client = builder().credentials("user", "password").build()) {
            CompletableFuture<?> hung = client.async().kv().get("key");
            pass(Duration.ofMillis(1));
            old.setAll(State.HUNG);
            pass(Duration.ofMillis(10));
            assertThat(hung).isNotDone();

            set(client, balancerOf(next));

            assertTakes(4, () -> client.kv().put("key", "value"));
        }
    }

    @Test
    void listenerThatNarrowsTheEndpoints_doesNotRestartTheSync() {
        List<Integer> sizes = new ArrayList<>();
        try (EtcdClient client = builder().callbackExecutor(Runnable::run).build()) {
            client.addListener(new ClientListener() {
                @Override
                public void endpointsChanged(List<URI> endpoints) {
                    sizes.add(endpoints.size());
                    set(client, old.members().subList(0, 2));
                }
            });

            client.sync();
            pass(Duration.ofSeconds(1));

            assertThat(sizes).containsExactly(3, 2);
        }
    }

    @Test // C7.2
    void srvLookupInFlight_changesNothing() {
        CompletableFuture<List<URI>> records = new CompletableFuture<>();
        AtomicInteger lookups = new AtomicInteger();
        old.setAll(State.DOWN);
        try (EtcdClient client = builder()
                .discoverWith((_, _) -> lookups.incrementAndGet() == 1 ? balancerOf(old) : join(records))
                .build()) {
            assertThatThrownBy(() -> client.kv().get("key")).isInstanceOf(ClusterException.class);
            await().until(() -> lookups.get() == 2);

            set(client, balancerOf(next));
            records.complete(old.members());
            pass(Duration.ofSeconds(1));

            assertThat(client.endpoints()).isEqualTo(balancerOf(next));
        }
    }

    @Test // C3
    void afterSync_fallbackIsWhatWasSetLast() {
        try (EtcdClient client = builder().build()) {
            set(client, balancerOf(next));
            client.sync();
            stopMembers(next);

            client.kv().put("key", "value");

            assertThat(old.hasReceived("key")).isFalse();
        }
    }

    @Test // C3
    void settingTheSyncedEndpoints_dropsTheFallback_andKeepsTheOrder() {
        try (EtcdClient client = builder().build()) {
            List<URI> synced = client.sync();

            set(client, old.members());
            stopMembers(old);

            assertThat(client.endpoints()).isEqualTo(synced);
            assertThatThrownBy(() -> client.kv().put("key", "value")).isInstanceOf(ClusterException.class);
        }
    }

    @Test
    void newWatch_doesNotJoinAStreamToARemovedEndpoint() {
        try (EtcdClient client = builder().build()) {
            var older = client.kv().watch(KeyRange.key("older"));
            await().until(() -> old.hasReceived("watch", "older"));

            set(client, balancerOf(next));
            var newer = client.kv().watch(KeyRange.key("newer"));
            pass(Duration.ofMillis(10));

            assertThat(old.hasReceived("newer")).isFalse();
            assertThat(next.hasReceived("watch", "newer")).isTrue();
            older.close();
            newer.close();
        }
    }

    private V3ClientBuilder builder() {
        V3ClientBuilder builder = new V3ClientBuilder(VirtualTime.runtime());
        builder.transport(new FakeClusters(List.of(old, next))).endpoints(balancerOf(old));
        return builder;
    }

    private static List<URI> balancerOf(FakeCluster cluster) {
        return List.of(cluster.endpoints().get(FakeCluster.MEMBERS));
    }

    private static void stopMembers(FakeCluster cluster) {
        cluster.setAll(State.DOWN);
        cluster.set(FakeCluster.MEMBERS, State.UP);
    }

    private static void set(EtcdClient client, List<URI> endpoints) {
        client.setEndpoints(endpoints.stream().map(URI::toString).toArray(String[]::new));
    }
}
