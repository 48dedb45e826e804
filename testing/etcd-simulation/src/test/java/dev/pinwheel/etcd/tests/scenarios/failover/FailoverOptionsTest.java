package dev.pinwheel.etcd.tests.scenarios.failover;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Faults that only affect a client with particular options. {@link OptionSweepTest} searches for more of them. */
class FailoverOptionsTest {
    private static final WorldOptions THREE = WorldOptions.of(1);

    @ParameterizedTest // F14.6
    @EnumSource(names = {"DEFAULT", "WAIT_FOR_READY", "RESPONSE_TIMEOUT", "NO_RESPONSE_TIMEOUT"})
    void writes_toADeletedPod_failOverInOrderWithinASecond(ClientOption option) {
        World.run(THREE, world -> {
            EtcdClient client = atFollower(world, builder -> option.configure(builder.maxConcurrentCalls(1), world));
            world.network().removeHost(0);
            world.sleep(ofMillis(50));

            var writes = IntStream.range(0, 5)
                    .mapToObj(value -> client.async().kv().put("key", "" + value))
                    .toList();
            world.sleep(ofSeconds(1));

            assertThat(writes).allMatch(CompletableFuture::isDone);
            assertThat(writes).map(write -> write.join().header().revision()).isSorted();
            assertThat(client.kv().get("key").orElseThrow().version()).isEqualTo(5);
        });
    }

    @ParameterizedTest // F14.6
    @EnumSource(names = {"DEFAULT", "WAIT_FOR_READY", "RESPONSE_TIMEOUT", "EXACTLY_ONCE", "JOINED"})
    void write_whileTheOnlyPodIsReplaced_isAppliedOnce(ClientOption option) {
        World.run(THREE.withMembers(1), world -> {
            EtcdClient client = world.client("a", builder -> option.configure(builder, world));
            client.kv().get("key");
            world.network().removeHost(0);
            world.sleep(ofMillis(50));

            var write = world.spawn("a", () -> option.view(client, world).kv().put("key", "value"));
            world.sleep(ofSeconds(1));
            world.network().restoreHost(0);
            world.sleep(ofSeconds(5));

            assertThat(write.result()).isCompleted();
            assertThat(client.kv().get("key").orElseThrow().version()).isOne();
        });
    }

    @ParameterizedTest // F21.6
    @EnumSource(names = {"DEFAULT", "DEADLINE", "RESPONSE_TIMEOUT", "NO_LIVENESS_PROBES", "FAIL_FAST"})
    void waitForReady_whileTheClusterStarts_contendersKeepWaiting(ClientOption option) {
        World.run(THREE.withMembers(1), world -> {
            world.cluster().freeze(0);
            EtcdClient client = world.client("a", builder -> option.configure(builder.waitForReady(), world));
            List<CompletableFuture<?>> contenders = List.of(
                    world.spawn("a", () -> client.locks().acquire("lock")).result(),
                    world.spawn("a", Executors.callable(() -> client.elections().lead("election", "a", _ -> {})))
                            .result(),
                    world.spawn("a", () -> Recipes.of(client).shards("jobs", 1, _ -> world.sleep(ofSeconds(60))))
                            .result());

            world.sleep(ofSeconds(50));
            assertThat(contenders).noneMatch(CompletableFuture::isDone);
            world.cluster().thaw(0);
            world.sleep(ofSeconds(15));

            assertThat(contenders).allSatisfy(contender -> assertThat(contender).isCompleted());
        });
    }

    @Test // F16.3
    void monotonicReads_callsToALaggingMember_succeed() {
        World.run(THREE, world -> {
            EtcdClient client = atFollower(world, EtcdClient.Builder::monotonicReads);
            URI lagging = client.endpoints().get(0);
            world.cluster().lag(0, ofSeconds(60));
            world.cluster().put("key", "new");
            assertThat(client.kv().get("key")).isPresent();

            assertThatCode(() -> client.maintenance().status(lagging)).doesNotThrowAnyException();
        });
    }

    @Test // F16.3
    void monotonicReads_healthOfAnotherCluster_allowsNoStaleRead() {
        World.run(THREE, world -> {
            EtcdClient client = atFollower(world, EtcdClient.Builder::monotonicReads);
            List<URI> members = client.endpoints();
            client.setEndpoints(members.get(1).toString(), members.get(0).toString());
            world.network().replaceByOtherCluster(2);
            world.cluster().lag(0, ofSeconds(60));
            client.kv().put("key", "new");

            client.health(members.get(2));
            client.setEndpoints(members.get(0).toString(), members.get(1).toString());

            assertThat(client.kv().get(Get.key("key").serializable()).entries()).hasSize(1);
        });
    }

    @ParameterizedTest // F12.5
    @EnumSource(names = {"LATE_LIVENESS_PROBES", "NO_LIVENESS_PROBES"})
    void tryAcquire_afterTimingOutOnAHungMember_usesAnother(ClientOption option) {
        World.run(THREE, world -> {
            EtcdClient client = atFollower(world, builder -> option.configure(builder, world));
            world.cluster().freeze(0);

            assertThatThrownBy(() -> client.locks().tryAcquire("lock", Duration.ZERO))
                    .isInstanceOf(EtcdException.class);

            assertThat(world.keep(client.locks().tryAcquire("lock", Duration.ZERO)))
                    .isPresent();
        });
    }

    @Test // F11.1
    void shortTimeouts_newClientWithHungMembers_failsFast() {
        World.run(THREE, world -> {
            IntStream.range(0, 3).forEach(world.cluster()::freeze);
            EtcdClient client = world.client("a", builder -> ClientOption.FAIL_FAST.configure(builder, world));

            assertThatThrownBy(() -> client.kv().get("key"))
                    .isInstanceOf(ClusterException.class)
                    .hasMessageContaining("(see responseTimeout)");
            assertThat(world.now().toSeconds()).isBetween(3L, 5L);
        });
    }

    @ParameterizedTest // F11.1
    @CsvSource({"DEFAULT, 1, 10", "DEFAULT, 60, 60", "NO_LIVENESS_PROBES, 20, 20", "DEADLINE, 60, 3"})
    void startupTimeout_extendsOnlyTheDefaultDeadline_andIsThenNamed(ClientOption option, int timeout, int deadline) {
        World.run(THREE.withMembers(1), world -> {
            world.cluster().freeze(0);
            EtcdClient client =
                    world.client("a", builder -> option.configure(builder.startupTimeout(ofSeconds(timeout)), world));

            String message = catchThrowable(() -> client.kv().get("key")).getMessage();

            assertThat(world.now().toSeconds()).isEqualTo(deadline);
            assertThat(message.contains("(see startupTimeout)")).as(message).isEqualTo(deadline == timeout);
        });
    }

    /** Returns a client that is connected to member 0, which is a follower. */
    private static EtcdClient atFollower(World world, Consumer<EtcdClient.Builder> options) {
        while (world.cluster().leader().orElseThrow() == 0) {
            world.cluster().newTerm();
            world.sleep(ofSeconds(1));
        }
        EtcdClient client = world.client("a", builder -> options.accept(builder.keepEndpointOrder()));
        client.kv().get("key");
        return client;
    }
}
