package dev.pinwheel.etcd.tests.scenarios.kv;

import static dev.pinwheel.etcd.tests.scenarios.kv.ConcurrentGets.LIMIT;
import static dev.pinwheel.etcd.tests.scenarios.kv.ConcurrentGets.MANY;
import static dev.pinwheel.etcd.tests.scenarios.kv.ConcurrentGets.batches;
import static dev.pinwheel.etcd.tests.scenarios.kv.ConcurrentGets.busyClient;
import static dev.pinwheel.etcd.tests.scenarios.kv.ConcurrentGets.failure;
import static dev.pinwheel.etcd.tests.scenarios.kv.ConcurrentGets.gets;
import static dev.pinwheel.etcd.tests.scenarios.kv.ConcurrentGets.results;
import static dev.pinwheel.etcd.tests.scenarios.kv.ConcurrentGets.start;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.CallObserver;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.tests.simulation.world.LaneFault;
import dev.pinwheel.etcd.tests.simulation.world.Request;
import dev.pinwheel.etcd.tests.simulation.world.RequestFault;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a large value on a slow link doesn't fail the other gets in its batch (K8.5). */
class SlowBatchTest {
    /** In the default deadline of 10 s, the link carries 1 MB. */
    private static final int BYTES_PER_SECOND = 100_000;

    private static final int LARGE = 40;

    @ParameterizedTest
    @CsvSource({"20, 1400000, 4", "40, 1400000, 4", "63, 1400000, 4", "40, 3000000, 4", "40, 1050000, 9"})
    void valueThatMissesTheDeadline_failsOnlyItsOwnGet(int position, int bytes, int seconds) {
        run(Map.of(position, bytes), slow -> {
            assertSmallGetsSucceedWithin(slow, Duration.ofSeconds(seconds));

            assertThat(failure(slow.world, slow.gets.get(position)))
                    .containsInstanceOf(DeadlineExceededException.class);
            assertThat(slow.singleGets()).isEqualTo(slow.batchSize - 1);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1_400_000, 5_000_000})
    void linkThatRecovers_deliversTheLargeValueInItsBatch(int bytes) {
        run(Map.of(LARGE, bytes), slow -> {
            assertSmallGetsSucceedWithin(slow, Duration.ofSeconds(4));

            slow.world.heal();

            assertThat(valueOf(slow.world, slow.gets.get(LARGE))).hasSize(bytes);
            assertThat(slow.singleGets()).isEqualTo(slow.batchSize - 1);
        });
    }

    @ParameterizedTest
    @CsvSource({"950000, 1", "700000, 200000", "480000, 480000"})
    void valuesThatArriveInTime_causeNoOtherRequest(int first, int second) {
        run(Map.of(LARGE, first, LARGE + 1, second), slow -> {
            results(slow.world, slow.gets);

            assertThat(slow.singleGets()).isZero();
        });
    }

    @Test
    void twoValuesThatAreFarTooLate_causeTheOtherGetsToBeResent() {
        run(Map.of(LARGE, 900_000, MANY - 1, 900_000), slow -> {
            slow.world.sleep(Duration.ofSeconds(4));

            assertThat(slow.singleGets()).isEqualTo(slow.batchSize - 1);
            // As without batching, a get has to wait if etcd answers it after the second value.
            assertThat(slow.gets).filteredOn(CompletableFuture::isDone).hasSizeGreaterThan(MANY - slow.batchSize);
        });
    }

    @ParameterizedTest
    @CsvSource({"REFUSED, false", "HUNG, false", "OTHER_CLUSTER, false", "OTHER_CLUSTER, true"})
    void brokenLane_leavesTheResultsToTheBatch(LaneFault fault, boolean hasLogin) {
        List<EndpointFailure> observed = new ArrayList<>();
        CallObserver observer = _ -> result -> observed.addAll(result.failedAttempts());
        run(
                WorldOptions.of(1).withLogin(hasLogin),
                builder -> builder.observer(observer),
                Map.of(LARGE, 1_400_000),
                slow -> {
                    slow.world.network().breakNewLanes(fault);
                    slow.world.sleep(Duration.ofSeconds(6));

                    slow.world.network().congest(100 * BYTES_PER_SECOND);

                    assertSmallGetsSucceedWithin(slow, Duration.ofSeconds(10));
                    assertThat(observed).isEmpty();
                });
    }

    @Test
    void laneToAWipedMember_leavesTheResultsToTheBatch() {
        run(Map.of(LARGE, 1_400_000), slow -> {
            slow.world.network().routeNewLanesToWipedMember();
            slow.world.sleep(Duration.ofSeconds(6));
            assertThat(slow.singleGets()).isEqualTo(slow.batchSize - 1); // A retry would confirm a restore (F16.2).

            slow.world.network().congest(100 * BYTES_PER_SECOND);

            assertSmallGetsSucceedWithin(slow, Duration.ofSeconds(10));
        });
    }

    @Test
    void clientWithoutProbes_stillResendsTheSmallGets() {
        run(
                WorldOptions.of(1),
                builder -> builder.livenessProbeAfter(Duration.ZERO),
                Map.of(LARGE, 1_400_000),
                slow -> assertSmallGetsSucceedWithin(slow, Duration.ofSeconds(4)));
    }

    @Test
    void refusalOnTheLane_leavesTheResultsToTheBatch() {
        run(Map.of(LARGE, 1_400_000), slow -> {
            slow.world.requestFaults(
                    request -> isSingleGet(request) ? RequestFault.NO_SPACE_APPLIED : RequestFault.NONE);
            slow.world.sleep(Duration.ofSeconds(6));
            assertThat(slow.singleGets()).isPositive();

            slow.world.network().congest(100 * BYTES_PER_SECOND);

            assertSmallGetsSucceedWithin(slow, Duration.ofSeconds(10));
        });
    }

    @Test
    void cancellingTheLastGet_cancelsTheBatch() {
        run(Map.of(LARGE, 1_400_000), slow -> {
            assertSmallGetsSucceedWithin(slow, Duration.ofSeconds(4));

            assertThat(slow.world.remainingResources().exchanges()).anyMatch(open -> open.contains("KV/Txn"));

            slow.gets.get(LARGE).cancel(true);
            slow.world.sleep(Duration.ofMillis(100));

            assertThat(slow.world.remainingResources().exchanges()).noneMatch(open -> open.contains("KV/Txn"));
        });
    }

    @Test
    void closingTheClient_failsTheGetsThatWereResent() {
        run(Map.of(LARGE, 1_400_000), slow -> {
            assertThat(slow.world.awaitUntil(() -> slow.singleGets() > 0, LIMIT))
                    .isTrue();

            slow.client.close();

            assertThat(failure(slow.world, slow.gets.get(LARGE))).containsInstanceOf(CallCancelledException.class);
            assertThat(slow.gets).allMatch(CompletableFuture::isDone);
        });
    }

    @Test
    void lateBatch_pausesBatchingButKeepsTheConnection() {
        run(Map.of(LARGE, 1_400_000), slow -> {
            assertSmallGetsSucceedWithin(slow, Duration.ofSeconds(4));
            int before = batches(slow.world);

            List<CompletableFuture<Get.Result>> later =
                    start(MANY, i -> slow.client.async().kv().get(Get.key("other" + i)));
            slow.world.sleep(Duration.ofMillis(100));

            assertThat(batches(slow.world)).isEqualTo(before);
            assertThat(later).noneMatch(CompletableFuture::isDone); // They are queued behind the large value.
        });
    }

    /** The gets of a test, once their batch has been sent. */
    private record Slow(
            World world,
            EtcdClient client,
            Map<Integer, Integer> sizes,
            List<CompletableFuture<Get.Result>> gets,
            Duration startedAt,
            int batchSize) {

        long singleGets() {
            return world.requests().stream()
                    .filter(request -> isSingleGet(request)
                            && request.sentAt().minus(startedAt).toSeconds() > 0)
                    .count();
        }
    }

    /** Starts gets on a slow link after many with small values. {@code sizes} has the large values by position. */
    private static void run(Map<Integer, Integer> sizes, Consumer<Slow> scenario) {
        run(WorldOptions.of(1), _ -> {}, sizes, scenario);
    }

    private static void run(
            WorldOptions options,
            Consumer<EtcdClient.Builder> settings,
            Map<Integer, Integer> sizes,
            Consumer<Slow> scenario) {
        World.run(options, world -> {
            EtcdClient client = busyClient(world, settings);
            IntStream.range(0, 100).forEach(_ -> results(world, gets(client)));
            IntStream.range(0, MANY)
                    .forEach(i ->
                            world.cluster().put("k" + i, sizes.containsKey(i) ? "v".repeat(sizes.get(i)) : "v" + i));
            world.sleep(Duration.ofMillis(100));
            world.network().congest(BYTES_PER_SECOND);
            Duration start = world.now();
            List<CompletableFuture<Get.Result>> gets = gets(client);
            world.sleep(Duration.ofMillis(500));
            int waiting = (int) gets.stream().filter(get -> !get.isDone()).count();
            assertThat(waiting).isGreaterThan(MANY / 2);

            scenario.accept(new Slow(world, client, sizes, gets, start, waiting));
        });
    }

    private static void assertSmallGetsSucceedWithin(Slow slow, Duration limit) {
        IntStream.range(0, MANY)
                .filter(i -> !slow.sizes.containsKey(i))
                .forEach(i -> assertThat(valueOf(slow.world, slow.gets.get(i))).isEqualTo("v" + i));
        assertThat(slow.world.now().minus(slow.startedAt)).isLessThan(limit);
    }

    private static String valueOf(World world, CompletableFuture<Get.Result> get) {
        return results(world, List.of(get)).get(0).first().orElseThrow().value();
    }

    private static boolean isSingleGet(Request request) {
        return request.method().equals("KV/Range") && !request.isProbe();
    }
}
