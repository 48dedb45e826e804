package dev.pinwheel.etcd.tests.v3.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.ClusterClient;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EndpointEvent;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code awaitAvailable} (C11), and adding and removing listeners on a running client (O3.2). */
class AvailabilityTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(3);
    private final EtcdClient etcd =
            V3Clients.builder().endpoints(cluster.endpoints()).build();

    @AfterEach
    void close() {
        etcd.close();
        cluster.close();
    }

    private static AtomicInteger failedAttempts(ClusterClient client) {
        AtomicInteger count = new AtomicInteger();
        client.addListener(new ClientListener() {
            @Override
            public void attemptFailed(EndpointEvent event) {
                count.incrementAndGet();
            }
        });
        return count;
    }

    /** Simulates a service that starts before etcd, while the members come up one by one. */
    @Test
    @Tag("slow")
    void service_startsWhenTheSecondMemberDoes() {
        cluster.members().forEach(EmbeddedMember::kill);
        AtomicInteger failures = failedAttempts(etcd);
        CompletableFuture<?> started = etcd.async().call(client -> {
            client.awaitAvailable(LONG);
            return client.kv().put("started", "yes");
        });
        await().until(() -> failures.get() > 3);

        cluster.members().get(0).restart();
        assertThatThrownBy(() -> etcd.awaitAvailable(Duration.ofSeconds(1)))
                .isInstanceOf(DeadlineExceededException.class);
        assertThat(started).isNotDone();

        cluster.members().get(1).restart();
        assertThat(started).succeedsWithin(LONG);
    }

    @Test
    @Tag("slow")
    void v2Client_waitsInTheSameWay() {
        cluster.members().get(0).kill();
        cluster.members().get(1).kill();
        try (EtcdV2Client v2 = EtcdV2Client.builder()
                .transport("okhttp")
                .endpoints(cluster.endpoints())
                .build()) {
            assertThatThrownBy(() -> v2.awaitAvailable(Duration.ofMillis(500)))
                    .isInstanceOf(DeadlineExceededException.class);
            cluster.members().get(1).restart();
            v2.awaitAvailable(LONG);
        }
    }

    @Test
    void interruptAndClose_endTheWait() {
        cluster.members().forEach(EmbeddedMember::kill);
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> etcd.awaitAvailable(LONG)).isInstanceOf(CallCancelledException.class);
        assertThat(Thread.interrupted()).isTrue();

        AtomicInteger failures = failedAttempts(etcd);
        CompletableFuture<Void> waiting = CompletableFuture.runAsync(
                () -> etcd.awaitAvailable(LONG.multipliedBy(10)), task -> new Thread(task).start());
        await().until(() -> failures.get() > 3);
        etcd.close();
        assertThat(waiting).failsWithin(LONG).withThrowableThat().withMessageContaining("closed");
    }

    @Test
    @Tag("real-etcd")
    @Tag("more-etcd")
    void wrongPassword_failsAtOnceAndNoRightsAreNeeded() {
        try (RealEtcdCommand real = RealEtcdCommand.start(V3Clients.VERSION, "--auth");
                EtcdClient root = login(real.endpoints(), "root", "root");
                EtcdClient ann = login(real.endpoints(), "ann", "secret");
                EtcdClient wrong = login(real.endpoints(), "root", "wrong")) {
            root.auth().users().add("ann", "secret");

            ann.awaitAvailable(LONG);
            assertThatThrownBy(() -> wrong.awaitAvailable(LONG)).isInstanceOf(RefusedException.class);
        }
    }

    private static EtcdClient login(List<URI> endpoints, String user, String password) {
        return V3Clients.builder()
                .endpoints(endpoints)
                .credentials(user, password)
                .build();
    }

    /** Simulates a plug-in that adds a listener to its host's client, and removes the listener when it is unloaded. */
    @Test
    void plugIn_hearsEventsOnlyWhileItIsLoaded() {
        List<List<URI>> received = new CopyOnWriteArrayList<>();
        List<List<URI>> all = new CopyOnWriteArrayList<>();
        ClientListener plugIn = onEndpoints(received);
        EtcdClient view = etcd.withNamespace("plug-in/");
        view.addListener(plugIn);
        etcd.addListener(onEndpoints(all));
        etcd.setEndpoints(cluster.endpoints().get(0).toString());
        await().until(() -> received.size() == 1);

        view.removeListener(plugIn);
        etcd.setEndpoints(cluster.endpoints().get(1).toString());
        await().until(() -> all.size() == 2);

        assertThat(received).containsExactly(cluster.endpoints().subList(0, 1));
        etcd.close();
        etcd.removeListener(plugIn);
        assertThatThrownBy(() -> etcd.addListener(plugIn)).hasMessageContaining("the client is closed");
    }

    private static ClientListener onEndpoints(List<List<URI>> received) {
        return new ClientListener() {
            @Override
            public void endpointsChanged(List<URI> endpoints) {
                received.add(endpoints);
            }
        };
    }

    /** A listener that is added during an outage must still be notified of that outage. */
    @Test
    @Tag("slow") // The client takes five seconds to report an outage.
    void registry_learnsOfAnOutageThatBeganBeforeIt() {
        cluster.members().forEach(EmbeddedMember::kill);
        assertThatThrownBy(() -> etcd.kv().get("a")).hasMessageStartingWith("get \"a\" failed (");
        await().atMost(LONG).until(() -> !etcd.clientStats().isAvailable());

        List<String> states = new CopyOnWriteArrayList<>();
        etcd.addListener(new ClientListener() {
            @Override
            public void unavailable(Duration since, String reason) {
                states.add("SUSPENDED");
            }

            @Override
            public void available(Duration after) {
                states.add("RECONNECTED");
            }
        });
        await().until(() -> states.size() == 1);
        cluster.members().forEach(EmbeddedMember::restart);
        etcd.awaitAvailable(LONG);

        await().untilAsserted(() -> assertThat(states).containsExactly("SUSPENDED", "RECONNECTED"));
    }
}
