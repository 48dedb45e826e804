package dev.pinwheel.etcd.tests.scenarios.failover;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.EndpointEvent;
import dev.pinwheel.etcd.tests.simulation.world.Request;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how much traffic an idle client sends when the cluster is healthy, is slow, or has no quorum (F13). */
class ProbeCostTest {
    private static final Duration MEASURED = ofSeconds(20);

    @ParameterizedTest
    @ValueSource(ints = {0, 300, 600})
    void idleWatch_sendsOneProbeASecond_howeverSlowTheyAre(int millis) {
        AtomicInteger suspicions = new AtomicInteger();
        ClientListener counting = new ClientListener() {
            @Override
            public void endpointSuspected(EndpointEvent event) {
                suspicions.incrementAndGet();
            }
        };
        World.run(WorldOptions.of(millis), world -> {
            var _ = watch(world, world.client("client", builder -> builder.listener(counting)));
            world.cluster().put("other", "value"); // The member responds to progress requests only after a write.
            world.network().slowDown(ofMillis(millis));

            assertThat(requestsWithin(world, ofSeconds(5)))
                    .as("while the client learns the new time")
                    .hasSizeLessThanOrEqualTo(12);
            List<Request> later = requestsWithin(world, MEASURED);

            assertThat(later).hasSizeLessThanOrEqualTo(24);
            assertThat(later).filteredOn(one -> one.method().equals("KV/Range")).hasSizeBetween(8, 10);
            assertThat(world.requests())
                    .filteredOn(one -> one.method().equals("Maintenance/Status"))
                    .as("one for each stream of watches")
                    .hasSize(1);
            assertThat(suspicions).hasValue(0);
        });
    }

    @ParameterizedTest // V3
    @ValueSource(ints = {0, 400, 800, 1_200, 1_600})
    void idleWatch_leavesAnIsolatedMember_withinFourSeconds(int phase) {
        World.run(WorldOptions.of(phase), world -> {
            CompletableFuture<?> event = watch(world, world.client("client"));
            int member = world.requests().stream()
                    .filter(one -> one.method().equals("Watch/Watch"))
                    .findFirst()
                    .orElseThrow()
                    .member();
            while (world.cluster().leader().orElseThrow() == member) {
                world.cluster().newTerm();
                world.settle();
            }
            world.sleep(ofMillis(phase));

            world.cluster().cutOff(member);
            world.cluster().put("key", "value");

            assertThat(world.await(event, ofSeconds(4))).isTrue();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void registration_withoutAQuorum_backsOff_andIsSoonBack(int seed) {
        World.run(WorldOptions.of(seed), world -> {
            var _ = world.client("client").leases().register(Put.of("service", "here"), ofSeconds(5));
            world.cluster().stop(1);
            world.cluster().stop(2);
            world.sleep(ofSeconds(20));

            List<Request> sent = requestsWithin(world, MEASURED);

            assertThat(sent).hasSizeLessThanOrEqualTo(40);
            int before = world.requests().size();
            world.cluster().start(1);
            world.awaitUntil(() -> world.cluster().leader().isPresent(), ofSeconds(5));
            assertThat(world.awaitUntil(
                            () -> world.requests().stream()
                                    .skip(before)
                                    .anyMatch(
                                            one -> one.isWrite() && one.method().startsWith("KV/")),
                            ofSeconds(5)))
                    .isTrue();
        });
    }

    private static CompletableFuture<?> watch(World world, EtcdClient client) {
        CompletableFuture<Object> event = new CompletableFuture<>();
        world.keep(client.async().kv().watch(KeyRange.key("key"), WatchOptions.fromNow(), event::complete));
        world.sleep(ofMillis(3_500));
        return event;
    }

    private static List<Request> requestsWithin(World world, Duration time) {
        int before = world.requests().size();
        world.sleep(time);
        return world.requests().stream().skip(before).toList();
    }
}
