package dev.pinwheel.etcd.tests.scenarios.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tests.simulation.world.EndpointLayout;
import dev.pinwheel.etcd.tests.simulation.world.EnvironmentProfile;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A slow but healthy cluster must not cause failed calls or lost locks. This needs its own test, because the
 * simulation's checker allows calls to fail on a slow cluster.
 */
class SlowClusterTest {
    private static final Duration TTL = Duration.ofSeconds(5);

    static Stream<Arguments> slowProfiles() {
        return Stream.of(
                        EnvironmentProfile.SLOW_RESPONSES,
                        EnvironmentProfile.SLOW_LOGINS,
                        EnvironmentProfile.NARROW_LINKS)
                .flatMap(profile -> Stream.of(EndpointLayout.values())
                        .map(endpointLayout -> Arguments.of(profile, endpointLayout)));
    }

    @ParameterizedTest
    @MethodSource("slowProfiles")
    @Tag("slow")
    void calls_succeed_andEachWriteIsAppliedOnce(EnvironmentProfile profile, EndpointLayout endpointLayout) {
        World.run(worldOf(profile, endpointLayout), world -> {
            EtcdClient client = world.client("client");
            String large = "x".repeat(1_000_000);

            client.kv().put("large", large);
            client.kv().put(Put.of("timed", "1").withTtl(Duration.ofMinutes(1)));
            client.kv().exactlyOnce().put("once", "1");

            assertThat(client.kv().get("large").map(KeyValue::value)).contains(large);
            for (String key : List.of("large", "timed", "once")) {
                assertThat(client.kv().get(key).map(KeyValue::version)).contains(1L);
            }
        });
    }

    @ParameterizedTest
    @MethodSource("slowProfiles")
    void lockAndMirror_stayOpen(EnvironmentProfile profile, EndpointLayout endpointLayout) {
        World.run(worldOf(profile, endpointLayout), world -> {
            EtcdClient client = world.client("client");
            try (Lock lock = client.locks().withTtl(TTL).acquire("lock");
                    Mirror mirror = client.kv().mirror(KeyRange.prefix("data/"))) {
                world.sleep(TTL.multipliedBy(6));
                world.cluster().put("data/key", "value");
                world.sleep(Duration.ofSeconds(1));

                assertThat(lock.isHeld()).isTrue();
                assertThat(mirror.get("data/key")).isPresent();
            }
        });
    }

    private static WorldOptions worldOf(EnvironmentProfile profile, EndpointLayout endpointLayout) {
        return WorldOptions.of(1).withEndpointLayout(endpointLayout).withProfiles(Set.of(profile));
    }
}
