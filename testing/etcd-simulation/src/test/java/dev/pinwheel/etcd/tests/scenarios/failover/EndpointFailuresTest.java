package dev.pinwheel.etcd.tests.scenarios.failover;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When an operation that takes several requests fails, its exception lists the unresponsive endpoints (E2). */
class EndpointFailuresTest {

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void tryAcquire_membersFrozen_namesTheEndpoints(int members) {
        assertNamesEndpoints(members, client -> client.locks().tryAcquire("it", ofSeconds(1)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void tryAcquireOnce_membersFrozen_namesTheEndpoints(int members) {
        assertNamesEndpoints(members, client -> client.locks().tryAcquire("it", ZERO));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void sync_membersFrozen_namesTheEndpoints(int members) {
        assertNamesEndpoints(members, EtcdClient::sync);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void firstExactlyOnceWrite_membersFrozen_namesTheEndpoints(int members) {
        assertNamesEndpoints(members, client -> client.kv().exactlyOnce().put("key", "value"));
    }

    private static void assertNamesEndpoints(int members, Function<EtcdClient, Object> call) {
        World.run(WorldOptions.of(1).withMembers(members), world -> {
            EtcdClient client = world.client("a");
            client.kv().get("warm");
            IntStream.range(0, members).forEach(world.cluster()::freeze);
            world.sleep(ofMillis(100));

            ClusterException failure = assertThrows(ClusterException.class, () -> world.keep(call.apply(client)));

            assertThat(failure.failures())
                    .extracting(EndpointFailure::endpoint)
                    .isNotEmpty()
                    .isSubsetOf(client.endpoints());
            assertThat(failure)
                    .hasMessageContaining("\n  1. " + failure.failures().get(0).endpoint());
        });
    }
}
