package dev.pinwheel.etcd.tests.scenarios.kv;

import static dev.pinwheel.etcd.tests.scenarios.kv.ConcurrentGets.MANY;
import static dev.pinwheel.etcd.tests.scenarios.kv.ConcurrentGets.batches;
import static dev.pinwheel.etcd.tests.scenarios.kv.ConcurrentGets.busyClient;
import static dev.pinwheel.etcd.tests.scenarios.kv.ConcurrentGets.failure;
import static dev.pinwheel.etcd.tests.scenarios.kv.ConcurrentGets.gets;
import static dev.pinwheel.etcd.tests.scenarios.kv.ConcurrentGets.results;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks a batch with a large value on a slow link (K8.4). */
class SlowBatchTest {
    /** In the default deadline of 10 s, the link carries 1 MB. */
    private static final int BYTES_PER_SECOND = 100_000;

    private static final int LARGE = MANY - 1;

    @Test
    void valueThatArrivesInTime_failsNoGet() {
        run(950_000, (world, client) -> assertValues(results(world, gets(client)), 950_000));
    }

    /** Another connection could reach a wiped member, which would report the keys as absent. */
    @Test
    void lateBatch_onALinkThatRecovers_suppliesAllResultsItself() {
        run(1_400_000, (world, client) -> {
            List<CompletableFuture<Get.Result>> gets = gets(client);
            world.sleep(Duration.ofSeconds(6));
            assertThat(world.requests()).noneMatch(world.network()::isOnLane);
            assertThat(gets).filteredOn(get -> !get.isDone()).hasSizeGreaterThan(MANY / 2);

            world.network().congest(100 * BYTES_PER_SECOND);

            assertValues(results(world, gets), 1_400_000);
        });
    }

    @Test
    void valueThatMissesTheDeadline_failsItsBatchAndPausesBatching() {
        run(1_400_000, (world, client) -> {
            assertThat(failure(world, gets(client).get(LARGE))).containsInstanceOf(DeadlineExceededException.class);
            world.heal();
            int before = batches(world);

            results(world, gets(client));

            assertThat(batches(world)).isEqualTo(before);
        });
    }

    @Test
    void cancellingTheLastGet_cancelsTheBatch() {
        run(1_400_000, (world, client) -> {
            List<CompletableFuture<Get.Result>> gets = gets(client);
            world.sleep(Duration.ofSeconds(1));
            gets.subList(0, LARGE).forEach(get -> get.cancel(true));
            world.sleep(Duration.ofMillis(100));
            assertThat(world.remainingResources().exchanges()).anyMatch(open -> open.contains("KV/Txn"));

            gets.get(LARGE).cancel(true);
            world.sleep(Duration.ofMillis(100));

            assertThat(world.remainingResources().exchanges()).noneMatch(open -> open.contains("KV/Txn"));
        });
    }

    private static void assertValues(List<Get.Result> results, int bytes) {
        List<String> values = results.stream()
                .map(result -> result.first().orElseThrow().value())
                .toList();
        IntStream.range(0, LARGE).forEach(i -> assertThat(values.get(i)).isEqualTo("v" + i));
        assertThat(values.get(LARGE)).hasSize(bytes);
    }

    /** Runs a scenario on a slow link, after many gets with small values. The last key then has a large value. */
    private static void run(int bytes, BiConsumer<World, EtcdClient> scenario) {
        World.run(WorldOptions.of(1), world -> {
            EtcdClient client = busyClient(world, _ -> {});
            IntStream.range(0, 100).forEach(_ -> results(world, gets(client)));
            IntStream.range(0, LARGE).forEach(i -> world.cluster().put("k" + i, "v" + i));
            world.cluster().put("k" + LARGE, "v".repeat(bytes));
            world.sleep(Duration.ofMillis(100));
            world.network().congest(BYTES_PER_SECOND);
            scenario.accept(world, client);
        });
    }
}
