package dev.pinwheel.etcd.tests.scenarios.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.ClientStats;
import dev.pinwheel.etcd.testing.ClientLog;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests the listener events, log lines and statistics that a client produces during an outage (O3, O4). */
class OutageEventsTest {
    private static final Duration TTL = Duration.ofSeconds(4);

    /** How long the cluster must be unavailable before the client reports an outage (O3). */
    private static final Duration OUTAGE = Duration.ofSeconds(5);

    private final List<String> first = new ArrayList<>();
    private final List<String> second = new ArrayList<>();

    @AutoClose
    private final ClientLog log = new ClientLog();

    @Test
    void outageWithOneEndpoint_reportsEachChangeOnce() {
        World.run(WorldOptions.of(1).withMembers(1), world -> {
            EtcdClient etcd = world.client(
                    "client", builder -> builder.listener(into(first)).listener(into(second)));
            try (var registration = etcd.leases().register(Put.of("web", "1"), TTL);
                    Lock lock = etcd.locks().withTtl(TTL).acquire("x");
                    Mirror mirror = etcd.kv().mirror(KeyRange.key("web"))) {
                assertThat(etcd.clientStats())
                        .extracting(
                                ClientStats::isAvailable,
                                ClientStats::leases,
                                ClientStats::locksHeld,
                                ClientStats::watches)
                        .containsExactly(true, 2, 1, 1);

                world.cluster().stop(0);
                world.sleep(TTL.plus(OUTAGE));

                assertThat(first)
                        .containsExactlyInAnyOrder(
                                "unavailable", "leaseLost", "leaseLost", "lockLost x", "registrationLost web");
                assertThat(second).containsExactlyInAnyOrderElementsOf(first);
                first.clear();
                assertThat(lock.isHeld()).isFalse();
                assertThat(etcd.clientStats())
                        .extracting(ClientStats::isAvailable, ClientStats::leases, ClientStats::locksHeld)
                        .containsExactly(false, 0, 0);
                assertThat(etcd.clientStats().oldestWatch()).isGreaterThan(TTL);

                world.cluster().start(0);
                world.settle();
                world.sleep(OUTAGE);

                assertThat(first).containsExactlyInAnyOrder("available", "registrationRestored web");
                assertThat(etcd.clientStats().oldestWatch()).isZero();
                mirror.await(registration.position());
            }
        });
        assertThat(String.join("\n", log.lines()))
                .containsOnlyOnce("WARNING etcd is not available")
                .containsOnlyOnce("WARNING lock \"x\" was lost")
                .containsOnlyOnce("WARNING \"web\" is no longer registered")
                .containsOnlyOnce("INFO etcd is available again")
                .containsOnlyOnce("INFO \"web\" is registered again");
    }

    /** Returns a listener that records each state change, along with the affected key or lock name. */
    private static ClientListener into(List<String> events) {
        InvocationHandler handler = (_, method, arguments) -> {
            if (method.getName().matches("(un)?available|.*(Lost|Restored|Gap)")) {
                events.add(method.getName() + (arguments[0] instanceof String subject ? " " + subject : ""));
            }
            return null;
        };
        return (ClientListener) Proxy.newProxyInstance(
                ClientListener.class.getClassLoader(), new Class<?>[] {ClientListener.class}, handler);
    }
}
