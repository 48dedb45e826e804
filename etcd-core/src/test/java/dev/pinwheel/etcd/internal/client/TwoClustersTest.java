package dev.pinwheel.etcd.internal.client;

import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.ClusterClient;
import dev.pinwheel.etcd.EndpointSelection;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.internal.client.FakeCluster.State;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.lease.Lease;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Moves a client back and forth between two clusters during syncs, SRV lookups, elections and outages. Use
 * {@code -Dmoves.seeds=1000} for a longer search.
 */
@Tag("slow")
class TwoClustersTest {
    private static final int STEPS = 60;

    static Stream<Arguments> runs() {
        return IntStream.range(0, Integer.getInteger("moves.seeds", 20))
                .boxed()
                .flatMap(seed -> Stream.of(ApiVersion.values()).map(api -> Arguments.of(api, seed, seed % 2 == 0)));
    }

    @ParameterizedTest(name = "{0}, seed {1}, equal IDs: {2}") // C3, C12
    @MethodSource("runs")
    void workStartedAfterSetEndpoints_neverReachesTheOldCluster(ApiVersion api, int seed, boolean hasEqualIds) {
        try (Run run = new Run(api, seed, hasEqualIds)) {
            for (int step = 0; step < STEPS; step++) {
                run.step();
                run.assertNothingReachedTheOldCluster();
            }
            run.assertRecovers();
            run.assertNothingReachedTheOldCluster();
        }
    }

    private static final class Run implements AutoCloseable {
        private final RandomGenerator random;
        private final ClusterClient client;
        private final List<String> trace = new ArrayList<>();
        // Keeps watchers and leases reachable, because the client closes those that are garbage collected.
        private final List<CompletableFuture<?>> started = new ArrayList<>();
        private FakeCluster current;
        private FakeCluster old;
        private List<String> keysAndLeasesSinceMove = new ArrayList<>();

        Run(ApiVersion api, int seed, boolean hasEqualIds) {
            random = new SplittableRandom(seed);
            current = new FakeCluster("a", 0xa);
            old = new FakeCluster("b", hasEqualIds ? 0xa : 0xb);
            trace.add(api + ", seed " + seed);
            client = build(
                    api == ApiVersion.V3
                            ? new V3ClientBuilder(VirtualTime.runtime())
                            : new V2ClientBuilder(VirtualTime.runtime()));
            if (random.nextBoolean()) {
                client.autoSync(Duration.ofSeconds(2));
            }
            if (random.nextBoolean()) {
                // Only an outage before the first setEndpoints triggers an SRV lookup.
                setAll(current, State.DOWN);
                put(newKey());
            }
        }

        private ClusterClient build(SharedClientBuilder<?, ?> builder) {
            FakeCluster first = current;
            if (random.nextBoolean()) {
                builder.endpoints(someEndpointsOf(first));
            } else {
                builder.discoverWith((_, _) -> lookUp(first));
            }
            if (random.nextBoolean()) {
                builder.keepEndpointOrder();
            }
            if (builder instanceof V3ClientBuilder v3 && random.nextBoolean()) {
                v3.waitForReady();
            }
            if (random.nextBoolean()) {
                builder.credentials("user", "password");
                current.requireLogin();
                old.requireLogin();
            }
            return builder.transport(new FakeClusters(List.of(current, old)))
                    .endpointSelection(oneOf(List.of(EndpointSelection.values())))
                    .random(new SplittableRandom(random.nextLong()))
                    .build();
        }

        /** A slow SRV lookup whose result changes every time. */
        private List<URI> lookUp(FakeCluster cluster) {
            VirtualTime.runtime().park(Duration.ofMillis(random.nextInt(3000)).toNanos());
            return someEndpointsOf(cluster);
        }

        void step() {
            FakeCluster cluster = random.nextInt(4) == 0 ? old : current;
            State state = oneOf(List.of(State.values()));
            int endpoint = random.nextInt(cluster.endpoints().size());
            switch (random.nextInt(12)) {
                case 0 -> move();
                case 1 -> setEndpoints();
                case 2, 3 -> start("sync", client::sync);
                case 4, 5 -> put(newKey());
                case 6 -> watch(newKey());
                case 7 -> grant();
                case 8 -> cluster.elect(endpoint % FakeCluster.MEMBERS);
                case 9 -> {
                    note(cluster.endpoints().get(endpoint) + " is " + state);
                    cluster.set(endpoint, state);
                }
                case 10 -> setAll(cluster, state);
                default -> setAll(cluster, State.UP);
            }
            pass(Duration.ofMillis(oneOf(List.of(0, 0, 1, 3, 20, 300, 2000))));
        }

        private void setAll(FakeCluster cluster, State state) {
            note(cluster.endpoints() + " are " + state);
            cluster.setAll(state);
        }

        private void move() {
            FakeCluster left = current;
            current = old;
            old = left;
            keysAndLeasesSinceMove = new ArrayList<>();
            setEndpoints();
        }

        private void setEndpoints() {
            List<URI> endpoints = someEndpointsOf(current);
            note("setEndpoints " + endpoints);
            client.setEndpoints(endpoints.stream().map(URI::toString).toArray(String[]::new));
        }

        private String newKey() {
            String key = "/key-" + started.size() + "-";
            keysAndLeasesSinceMove.add(key);
            return key;
        }

        private void put(String key) {
            start(
                    "put " + key,
                    () -> client instanceof EtcdClient v3
                            ? v3.kv().put(key, "bar")
                            : ((EtcdV2Client) client).keys().set(key, "bar"));
        }

        private void watch(String key) {
            start(
                    "watch " + key,
                    () -> client instanceof EtcdClient v3
                            ? v3.kv().watch(KeyRange.key(key))
                            : ((EtcdV2Client) client).keys().watcher(key, WatchOptions.recursive()));
        }

        private void grant() {
            List<String> sinceMove = keysAndLeasesSinceMove;
            if (client instanceof EtcdClient v3) {
                start("grant", () -> {
                    Lease lease = v3.leases().grant(Duration.ofSeconds(6));
                    sinceMove.add(Long.toString(lease.id()));
                    return lease;
                });
            }
        }

        private void start(String what, Supplier<Object> work) {
            note(what);
            started.add(VirtualTime.inBackground(work));
        }

        void assertNothingReachedTheOldCluster() {
            assertThat(keysAndLeasesSinceMove).as(this::history).noneMatch(old::hasReceived);
            assertThat(client.endpoints()).as(this::history).isSubsetOf(current.endpoints());
        }

        /** Moves to a healthy cluster, where new work must succeed immediately, whatever the old cluster does. */
        void assertRecovers() {
            setAll(old, State.UP);
            move();
            int first = started.size();
            String watched = newKey();
            watch(watched);
            put(newKey());
            grant();
            start("sync", client::sync);
            for (CompletableFuture<?> work : started.subList(first, started.size())) {
                Throwable failure = join(work.handle((_, thrown) -> thrown));
                assertThat(failure).as(this::history).isNull();
                if (work.join() instanceof Lease lease) {
                    awaitRequest("renew", Long.toString(lease.id()));
                    assertThat(lease.isAlive()).as(this::history).isTrue();
                }
            }
            awaitRequest("watch", watched);
            assertThat(client.endpoints()).as(this::history).hasSameElementsAs(current.members());
        }

        private void awaitRequest(String action, String subject) {
            note("expecting " + action + " " + subject);
            await().untilAsserted(() -> assertThat(current.hasReceived(action, subject))
                    .as(this::history)
                    .isTrue());
        }

        private List<URI> someEndpointsOf(FakeCluster cluster) {
            return oneOf(
                    List.of(cluster.members(), cluster.members().subList(0, 2), List.of(oneOf(cluster.endpoints()))));
        }

        private <T> T oneOf(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        private void note(String event) {
            trace.add(VirtualTime.elapsed().toMillis() + " ms: " + event);
        }

        private String history() {
            return String.join("\n", trace);
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
