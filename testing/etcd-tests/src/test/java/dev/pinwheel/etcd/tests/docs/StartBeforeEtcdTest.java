package dev.pinwheel.etcd.tests.docs;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.EndpointEvent;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Checks that elections and recipes wait for etcd to start only if {@code waitForReady} is set, as the locks guide
 * says.
 */
@Tag("slow")
class StartBeforeEtcdTest {
    static final List<Named<Consumer<EtcdClient>>> WAITS = List.of(
            Named.of("lead", etcd -> etcd.elections().lead("leader", "me", _ -> {})),
            Named.of(
                    "semaphore",
                    etcd -> Recipes.of(etcd).semaphore("exports", 1).acquire().close()),
            Named.of(
                    "shards",
                    etcd -> Recipes.of(etcd).shards("tasks", 1, _ -> {}).close()));

    @ParameterizedTest
    @FieldSource("WAITS")
    void call_beforeEtcdStarts_waitsOnlyWithWaitForReady(Consumer<EtcdClient> wait) {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            EmbeddedMember member = cluster.members().get(0);
            member.kill();
            AtomicInteger failures = new AtomicInteger();
            ClientListener counter = new ClientListener() {
                @Override
                public void attemptFailed(EndpointEvent event) {
                    failures.incrementAndGet();
                }
            };
            try (EtcdClient waiting =
                            builder(cluster).waitForReady().listener(counter).build();
                    EtcdClient plain = builder(cluster).build()) {
                CompletableFuture<Boolean> hasEnded = waiting.async().call(etcd -> {
                    wait.accept(etcd);
                    return true;
                });
                assertThatExceptionOfType(ClusterException.class).isThrownBy(() -> wait.accept(plain));
                Timeouts.await().until(() -> failures.get() > 3);

                member.restart();

                assertThat(hasEnded).succeedsWithin(1, MINUTES);
            }
        }
    }

    private static EtcdClient.Builder builder(EmbeddedEtcd cluster) {
        return Timeouts.steady(V3Clients.builder()).endpoints(cluster.endpoints());
    }
}
