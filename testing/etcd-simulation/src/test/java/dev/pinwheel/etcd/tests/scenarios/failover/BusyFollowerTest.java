package dev.pinwheel.etcd.tests.scenarios.failover;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a client whose member is a follower that is still running but has stopped applying writes. This happens during
 * defragmentation, or when a disk hangs (F13.12, F14.5).
 */
@Tag("slow")
class BusyFollowerTest {
    private static final Duration HANG = ofMinutes(1);

    @ParameterizedTest
    @ValueSource(ints = {0, 700, 1_400})
    void watch_besideRenewals_leavesWithinFourSeconds(int phase) {
        World.run(WorldOptions.of(phase), world -> {
            EtcdClient client = atFollower(world);
            CompletableFuture<Object> event = new CompletableFuture<>();
            world.keep(client.async().kv().watch(KeyRange.key("key"), WatchOptions.fromNow(), event::complete));
            world.keep(client.leases().grant(ofSeconds(3)));
            world.sleep(ofMillis(5_000 + phase));

            world.cluster().lag(0, HANG);
            world.cluster().put("key", "value");

            assertThat(world.await(event, ofSeconds(4))).isTrue();
        });
    }

    @Test
    void plainPut_whileItsMemberIsBusyForFourSeconds_succeeds() {
        World.run(WorldOptions.of(1), world -> {
            EtcdClient client = atFollower(world);
            world.cluster().lag(0, ofSeconds(4));
            Duration start = world.now();

            client.kv().put("key", "value");

            assertThat(world.now().minus(start)).isBetween(ofSeconds(4), ofMillis(4_100));
        });
    }

    @Test
    void plainPut_whoseBusyMemberStops_failsSoonAfter() {
        World.run(WorldOptions.of(1), world -> {
            EtcdClient client = atFollower(world);
            world.cluster().lag(0, HANG);
            CompletableFuture<?> put = client.async().kv().put("key", "value");
            assertThat(world.await(put, ofSeconds(3))).isFalse();

            world.cluster().freeze(0);

            assertThat(world.await(put, ofMillis(1_200))).isTrue();
            assertThat(put).isCompletedExceptionally();
        });
    }

    @Test
    void read_beside300PutsThatStay_isAnsweredWithinASecond() {
        World.run(WorldOptions.of(1), world -> {
            EtcdClient client = atFollower(world);
            world.cluster().lag(0, HANG);
            List<CompletableFuture<Put.Result>> puts = IntStream.range(0, 300)
                    .mapToObj(i -> client.async().kv().put("key" + i, "value"))
                    .toList();
            Duration start = world.now();

            client.kv().get("key0");

            assertThat(world.now().minus(start)).isLessThan(ofSeconds(1));
            world.sleep(ofSeconds(3));
            assertThat(puts).filteredOn(put -> !put.isDone()).hasSize(256);
            world.cluster().lag(0, Duration.ZERO);
            world.sleep(ofMillis(100));
            assertThat(puts).allSatisfy(put -> assertThat(put).isCompleted());
        });
    }

    /** Returns a client that uses member 0, which is not the leader. */
    static EtcdClient atFollower(World world) {
        while (world.cluster().leader().orElseThrow() == 0) {
            world.cluster().newTerm();
            world.settle();
        }
        EtcdClient client = world.client("client", builder -> builder.keepEndpointOrder());
        client.kv().get("key");
        return client;
    }
}
