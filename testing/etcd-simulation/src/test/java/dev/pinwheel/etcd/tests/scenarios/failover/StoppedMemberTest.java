package dev.pinwheel.etcd.tests.scenarios.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tests.simulation.world.EndpointLayout;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests how quickly a client fails over from a member that hangs at any point in the probe interval (F13). */
class StoppedMemberTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final Duration STEP = Duration.ofNanos(50_000);
    private static final Get GET = Get.key("key");

    static IntStream phases() {
        return IntStream.range(0, 10).map(step -> 100 * step);
    }

    /** Thirty seeds cover the common endpoint orders, and the common interleavings of an election with probes. */
    static IntStream seeds() {
        return IntStream.range(0, 30);
    }

    @ParameterizedTest
    @MethodSource("phases")
    void read_soonAfterAGoodProbe_movesWithinASecond(int phase) {
        World.run(WorldOptions.of(phase), world -> {
            EtcdClient client = connect(world, false);
            int member = memberOf(world, "KV/Range");
            world.cluster().freeze(member);
            world.after(Duration.ofMillis(300), () -> world.cluster().thaw(member));
            client.kv().get(GET); // This read is slow enough to trigger a probe.
            world.sleep(Duration.ofMillis(10 + phase));

            world.cluster().freeze(member);

            assertThat(timeUntil(world, client.async().kv().get(GET))).isBetween(SECOND.dividedBy(2), SECOND);
        });
    }

    @ParameterizedTest
    @CsvSource({"false, 0, 800", "false, 300, 800", "true, 0, 1150", "true, 300, 1150"})
    void read_whoseResponseStopsHalfway_movesAsWithoutOne(boolean isBalanced, int headMillis, int mostMillis) {
        WorldOptions options = WorldOptions.of(1);
        World.run(isBalanced ? options.withEndpointLayout(EndpointLayout.BALANCER) : options, world -> {
            EtcdClient client = connect(world, false);
            int member = memberOf(world, "KV/Range");
            CompletableFuture<?> read = readUntilMessage(world, client, member, headMillis);
            while (read.isDone()) { // Try again if the gRPC status arrived together with the message.
                read = readUntilMessage(world, client, member, headMillis);
            }

            world.network().silenceConnections("client"); // The rest of the response never arrives.
            if (!isBalanced) { // Don't freeze a member that a load balancer could pick again.
                world.cluster().freeze(member);
                world.network().goAway("client"); // Force new, working connections to the other members.
            }

            assertThat(timeUntil(world, read)).isBetween(SECOND.dividedBy(2), Duration.ofMillis(mostMillis));
        });
    }

    @ParameterizedTest
    @MethodSource("phases")
    void watch_whileACallWaits_movesWithinASecond(int phase) {
        World.run(WorldOptions.of(phase), world -> {
            EtcdClient client = connect(world, false);
            CompletableFuture<?> event = watch(world, client, phase);

            world.cluster().freeze(memberOf(world, "Watch/Watch"));
            world.cluster().put("key", "value");
            world.keep(client.async().kv().get(GET));

            assertThat(timeUntil(world, event)).isBetween(SECOND.dividedBy(4), SECOND);
        });
    }

    @ParameterizedTest
    @MethodSource("phases")
    void watch_ofAnIdleClient_movesAfterItsNextProbes(int phase) {
        World.run(WorldOptions.of(phase), world -> {
            CompletableFuture<?> event = watch(world, connect(world, false), phase);

            world.cluster().freeze(memberOf(world, "Watch/Watch"));
            world.cluster().put("key", "value");

            assertThat(timeUntil(world, event)).isBetween(SECOND.dividedBy(4), Duration.ofMillis(1_700));
        });
    }

    @ParameterizedTest
    @MethodSource("phases")
    void watch_ofAStoppedLeader_movesSoonAfterTheElection(int phase) {
        World.run(WorldOptions.of(phase), world -> {
            CompletableFuture<?> event = watch(world, connect(world, true), phase);

            world.cluster().freeze(memberOf(world, "Watch/Watch"));
            awaitElection(world);
            world.cluster().put("key", "value");

            assertThat(timeUntil(world, event)).isLessThan(Duration.ofMillis(700));
        });
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void read_ofAStoppedLeader_endsSoonAfterTheElection(int seed) {
        World.run(WorldOptions.of(seed), world -> {
            EtcdClient client = connect(world, true);

            world.cluster().freeze(memberOf(world, "KV/Range"));
            CompletableFuture<?> read = client.async().kv().get(GET);
            awaitElection(world);

            assertThat(timeUntil(world, read))
                    // The limit covers the delay between two probes, plus the preferred member's head start.
                    .isLessThan(Duration.ofMillis(400));
        });
    }

    @ParameterizedTest // F5
    @MethodSource("seeds")
    void write_afterOneThatAnElectionDropped_staysAtItsMember(int seed) {
        World.run(WorldOptions.of(seed), world -> {
            EtcdClient client = connect(world, false);
            world.cluster().freeze(world.cluster().leader().orElseThrow());
            CompletableFuture<?> dropped = client.async().kv().put("key", "first");
            world.sleep(SECOND.dividedBy(2));
            world.cluster().newTerm();
            world.await(dropped, LIMIT);

            assertThat(timeUntil(world, client.async().kv().put("key", "second")))
                    .isLessThan(SECOND.dividedBy(10));
        });
    }

    @ParameterizedTest // F19
    @MethodSource("phases")
    void leaseOfFiveSeconds_behindABalancer_isKept(int phase) {
        World.run(WorldOptions.of(phase).withEndpointLayout(EndpointLayout.BALANCER), world -> {
            Lease lease = world.client("client").leases().grant(Duration.ofSeconds(5));
            world.sleep(Duration.ofMillis(3_000 + 2L * phase));
            int member = memberOf(world, "Lease/LeaseKeepAlive");
            while (world.cluster().leader().orElseThrow() == member) {
                world.cluster().newTerm();
                world.settle();
            }

            world.cluster().freeze(member);
            world.sleep(Duration.ofSeconds(15));

            assertThat(lease.isAlive()).isTrue();
        });
    }

    private static EtcdClient connect(World world, boolean toLeader) {
        EtcdClient client = world.client("client");
        client.kv().get(GET);
        while ((world.cluster().leader().orElseThrow() == memberOf(world, "KV/Range")) != toLeader) {
            world.cluster().newTerm();
            world.settle();
        }
        return client;
    }

    private static void awaitElection(World world) {
        while (world.cluster().leader().isEmpty()) {
            world.sleep(Duration.ofMillis(10));
        }
    }

    /**
     * Starts a read that the member delays by {@code millis}. Returns as soon as the response message arrives, which
     * may be before the gRPC status does.
     */
    private static CompletableFuture<?> readUntilMessage(World world, EtcdClient client, int member, int millis) {
        String arrival = "#" + world.requests().size() + " client gets";
        world.cluster().freeze(member);
        CompletableFuture<?> read = client.async().kv().get(GET);
        world.sleep(Duration.ofMillis(millis));
        world.cluster().thaw(member);
        for (int i = 0; i < 1_000 && !world.trace().last(5).toString().contains(arrival); i++) {
            world.sleep(STEP);
        }
        world.sleep(STEP);
        return read;
    }

    private static int memberOf(World world, String method) {
        return world.requests().stream()
                .filter(request -> request.method().equals(method))
                .findFirst()
                .orElseThrow()
                .member();
    }

    /** Opens a watch, waits for a few probe intervals, and returns a future for the watch's next event. */
    private static CompletableFuture<?> watch(World world, EtcdClient client, int phase) {
        CompletableFuture<Object> event = new CompletableFuture<>();
        world.keep(client.async().kv().watch(KeyRange.key("key"), WatchOptions.fromNow(), event::complete));
        world.sleep(Duration.ofMillis(3_000 + phase));
        return event;
    }

    private static Duration timeUntil(World world, CompletableFuture<?> future) {
        Duration start = world.now();
        world.await(future, LIMIT);
        assertThat(future).isCompleted();
        return world.now().minus(start);
    }
}
