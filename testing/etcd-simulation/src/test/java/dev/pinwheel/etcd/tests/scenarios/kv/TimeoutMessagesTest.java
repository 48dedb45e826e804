package dev.pinwheel.etcd.tests.scenarios.kv;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import dev.pinwheel.etcd.v3.kv.Put;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Some calls split their deadline among several requests. Their timeout messages must still state the deadline that the
 * user configured, and the cause (F12).
 */
class TimeoutMessagesTest {
    private static final WorldOptions THREE_MEMBERS = WorldOptions.of(1);
    private static final WorldOptions ONE_MEMBER = THREE_MEMBERS.withMembers(1);

    @Test
    void firstExactlyOnceWrite_withoutLeader_namesEndpointAndCause() {
        World.run(THREE_MEMBERS, world -> {
            EtcdClient client = client(world);
            loseLeader(world);

            assertThat(timeoutOf(() -> client.kv().exactlyOnce().put("k", "v")))
                    .containsPattern("http://[^;]+no leader")
                    .startsWith("put \"k\" exceeded its 1 s deadline and was not applied");
        });
    }

    @Test
    void firstExactlyOnceWrite_onHungMember_namesEndpoint() {
        World.run(ONE_MEMBER, world -> {
            EtcdClient client = client(world);
            world.cluster().freeze(0);

            assertThat(timeoutOf(() -> client.kv().exactlyOnce().put("k", "v")))
                    .contains("http://", "its 1 s deadline");
        });
    }

    @Test
    void laterExactlyOnceWrite_withoutLeader_reportsFullDeadline() {
        World.run(THREE_MEMBERS, world -> {
            EtcdClient client = client(world);
            client.kv().exactlyOnce().put("warm", "up");
            loseLeader(world);

            assertThat(timeoutOf(() -> client.kv().exactlyOnce().put("k", "v")))
                    .doesNotContain("666 ms")
                    .contains("its 1 s deadline", "no leader");
        });
    }

    @Test
    void queuedExactlyOnceWrite_afterUnrelatedFailure_reportsItsOwnCause() {
        World.run(ONE_MEMBER, world -> {
            EtcdClient client =
                    world.client("a", builder -> builder.maxConcurrentCalls(1).bodyLimit(2_000));
            client.kv().exactlyOnce().put("big", "x".repeat(5_000));
            assertThatThrownBy(() -> client.kv().get("big")).hasMessageContaining("body limit");
            world.cluster().freeze(0);
            var blocker = client.async().kv().get("k");

            assertThat(timeoutOf(() ->
                            client.withDeadline(ofSeconds(1)).kv().exactlyOnce().put("k", "v")))
                    .contains("its 1 s deadline", "maxConcurrentCalls")
                    .doesNotContainPattern("\\d ms");
            assertThat(blocker).isNotDone();
        });
    }

    @Test
    void joinedExactlyOncePut_withoutLeader_reportsFullDeadline() {
        World.run(THREE_MEMBERS, world -> {
            EtcdClient client = client(world);
            client.kv().exactlyOnce().put("warm", "up");
            loseLeader(world);

            assertThat(timeoutOf(() -> client.kv().exactlyOnce().joined().put("k", "v")))
                    .contains("its 1 s deadline", "no leader");
        });
    }

    @Test
    void exactlyOncePutWithTtl_duringOverload_reportsFullDeadline() {
        World.run(ONE_MEMBER, world -> {
            EtcdClient client =
                    world.client("a", builder -> builder.maxConcurrentCalls(2).deadline(ofSeconds(1)));
            client.kv().exactlyOnce().put("warm", "up");
            world.cluster().slowDisk(ofMillis(300));
            putMany(client.async().kv());
            world.sleep(ofMillis(1_100));

            List<CompletableFuture<Put.Result>> puts =
                    putMany(client.async().kv().exactlyOnce());
            world.sleep(ofSeconds(2));

            assertThat(puts.get(puts.size() - 1))
                    .failsWithin(ofSeconds(0))
                    .withThrowableThat()
                    .withMessageContainingAll("the rest of its 1 s deadline", "overloaded")
                    .withMessageNotContaining(" ms");
        });
    }

    @Test
    void snapshot_withoutDeadline_attributesTimeoutToItsCheck(@TempDir Path directory) {
        World.run(ONE_MEMBER, world -> {
            EtcdClient client = client(world);
            world.cluster().freeze(0);

            assertThatThrownBy(() -> client.maintenance().snapshot(directory.resolve("backup")))
                    .isInstanceOf(ClusterException.class)
                    .hasMessageContaining("the status check before the snapshot");
        });
    }

    private static EtcdClient client(World world) {
        EtcdClient client = world.client("a", builder -> builder.deadline(ofSeconds(1)));
        client.kv().put("warm", "up");
        return client;
    }

    private static void loseLeader(World world) {
        world.cluster().stop(1);
        world.cluster().stop(2);
        world.sleep(ofSeconds(6));
    }

    private static List<CompletableFuture<Put.Result>> putMany(AsyncKv kv) {
        return IntStream.range(0, 50)
                .mapToObj(i -> kv.put(Put.of("k" + i, "v").withTtl(ofSeconds(60))))
                .toList();
    }

    /** Asserts that the write times out, and returns the message's first line, since alerts show only that line. */
    private static String timeoutOf(Runnable write) {
        Throwable failure = catchThrowable(write::run);
        assertThat(failure)
                .isInstanceOfSatisfying(
                        DeadlineExceededException.class,
                        timeout -> assertThat(timeout.outcome()).isEqualTo(Outcome.NOT_APPLIED));
        return String.valueOf(failure.getMessage()).lines().findFirst().orElseThrow();
    }
}
