package dev.pinwheel.etcd.tests.scenarios.failover;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Kv;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how long a new client's exactly-once write waits for etcd's first response (F11.1). */
class ExactlyOnceStartupTest {
    private static final WorldOptions ONE_MEMBER = WorldOptions.of(1).withMembers(1);

    /**
     * With the default startup timeout of 20 s, the write stops sending requests after two thirds of that time. A write
     * can also overrun its timeout, because its last lease grant is always given at least 4 s.
     */
    @ParameterizedTest
    @CsvSource({"20, 14", "21, 24", "25, 25", "60, 60"})
    void write_withoutResponse_waitsForARaisedStartupTimeout(int timeout, int waited) {
        World.run(ONE_MEMBER, world -> {
            Kv kv = atFrozenMember(world, timeout).kv().exactlyOnce();

            assertThatThrownBy(() -> kv.put("key", "1")).isInstanceOf(ClusterException.class);

            assertThat(world.now().toSeconds()).isEqualTo(waited);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void write_withResponseLateInTheStartupTimeout_succeeds(boolean isJoined) {
        World.run(ONE_MEMBER, world -> {
            Kv kv = atFrozenMember(world, 60).kv().exactlyOnce();
            world.after(ofSeconds(55), world::heal);

            (isJoined ? kv.joined() : kv).put("key", "1");

            assertThat(kv.get("key")).isPresent();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {9, 12, 21})
    void write_sharingTheGrantOfAShorterWrite_keepsWaiting(int deadline) {
        World.run(ONE_MEMBER, world -> {
            EtcdClient client = atFrozenMember(world, 60);
            var shorter = client.withDeadline(ofSeconds(deadline))
                    .async()
                    .kv()
                    .exactlyOnce()
                    .put("other", "1");
            world.after(ofSeconds(30), world::heal);

            client.kv().exactlyOnce().put("key", "1");

            assertThat(shorter).isCompletedExceptionally();
        });
    }

    @Test
    void write_sharingTheGrantOfALongerWrite_reportsTheOutage() {
        World.run(ONE_MEMBER, world -> {
            EtcdClient client = atFrozenMember(world, 60);
            var longer = client.async().kv().exactlyOnce().put("other", "1");
            Kv shorter = client.withDeadline(ofSeconds(30)).kv().exactlyOnce();

            assertThatThrownBy(() -> shorter.put("key", "1")).isInstanceOf(ClusterException.class);

            assertThat(longer).isNotDone();
        });
    }

    private static EtcdClient atFrozenMember(World world, int startupSeconds) {
        world.cluster().freeze(0);
        return world.client("a", builder -> builder.startupTimeout(ofSeconds(startupSeconds)));
    }
}
