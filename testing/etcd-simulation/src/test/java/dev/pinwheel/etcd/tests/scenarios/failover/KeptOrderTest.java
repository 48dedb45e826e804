package dev.pinwheel.etcd.tests.scenarios.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * With {@code keepEndpointOrder}, a client fails over from the first endpoint to the second, even if the third responds
 * faster (F2.1).
 */
class KeptOrderTest {
    private static final int MEMBERS = 3;

    /** The seed determines which member is the leader, and the order in which probe responses arrive. */
    static IntStream seeds() {
        return IntStream.range(0, 6);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void firstHangs_callsAndWatchesMoveToTheSecond(int seed) {
        World.run(WorldOptions.of(seed).withMembers(MEMBERS), world -> {
            EtcdClient client = world.client("client", EtcdClient.Builder::keepEndpointOrder);
            for (int i = 0; i < seed % MEMBERS; i++) {
                world.cluster().newTerm();
                world.settle();
            }
            try (Watcher watcher = client.kv().watch(KeyRange.key("key"))) {
                client.kv().put("key", "first");
                watcher.next();
                assertThat(lastMemberOf(world, "KV/Put")).isZero();
                assertThat(lastMemberOf(world, "Watch/Watch")).isZero();

                world.cluster().freeze(0);
                client.kv().get("key");
                client.kv().put("key", "second");

                assertThat(watcher.next(Duration.ofSeconds(10))).isPresent();
                assertThat(lastMemberOf(world, "KV/Put")).as("calls").isOne();
                assertThat(lastMemberOf(world, "Watch/Watch")).as("watches").isOne();
            }
        });
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void firstHangsFromTheStart_callsMoveToTheSecond(int seed) {
        World.run(WorldOptions.of(seed).withMembers(MEMBERS), world -> {
            world.cluster().freeze(0);
            world.sleep(Duration.ofSeconds(5));
            EtcdClient client = world.client("client", EtcdClient.Builder::keepEndpointOrder);

            client.kv().get("key");
            client.kv().put("key", "value");

            assertThat(lastMemberOf(world, "KV/Put")).isOne();
        });
    }

    private static int lastMemberOf(World world, String method) {
        return world.requests().stream()
                .filter(request -> request.method().equals(method))
                .reduce((_, later) -> later)
                .orElseThrow()
                .member();
    }
}
