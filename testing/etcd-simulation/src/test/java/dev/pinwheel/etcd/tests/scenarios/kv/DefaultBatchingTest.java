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
import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.provider.BackgroundView;
import dev.pinwheel.etcd.tests.simulation.world.EndpointLayout;
import dev.pinwheel.etcd.tests.simulation.world.Request;
import dev.pinwheel.etcd.tests.simulation.world.RequestFault;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.lease.Lease;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks when gets are batched without {@code joined()}, and that they are as safe as single gets (K8.3). */
class DefaultBatchingTest {
    private static final String FIRST = "http://192.0.2.1:2379";
    private static final String SECOND = "http://192.0.2.2:2379";

    static final List<Named<Consumer<EtcdClient.Builder>>> WITHOUT_BATCHING = List.of(
            Named.of("batchGets(false)", builder -> builder.batchGets(false)),
            Named.of("maxConcurrentCalls(1)", builder -> builder.maxConcurrentCalls(1)));

    static final List<Named<UnaryOperator<Get>>> SPECIAL_GETS =
            List.of(Named.of("serializable", Get::serializable), Named.of("at a revision", get -> get.atRevision(1)));

    static final List<Named<Consumer<World>>> MEMBER_FAULTS = List.of(
            Named.of("one hangs", world -> world.cluster().freeze(lastUsedMember(world))),
            Named.of("one is cut off", world -> world.cluster().cutOff(lastUsedMember(world))),
            Named.of("one is empty", world -> world.network().replaceByEmptyMember(lastUsedMember(world))),
            Named.of("all hang", world -> IntStream.range(0, 3).forEach(world.cluster()::freeze)),
            Named.of("all stop", world -> IntStream.range(0, 3).forEach(world.cluster()::stop)),
            Named.of("no leader", world -> world.requestFaults(_ -> RequestFault.NO_LEADER)),
            Named.of("etcd times out", world -> world.requestFaults(_ -> RequestFault.TIMEOUT_NOT_APPLIED)),
            Named.of(
                    "no leader, and one is down behind a proxy",
                    world -> world.requestFaults(request ->
                            request.member() == 0 ? RequestFault.BAD_GATEWAY_APPLIED : RequestFault.NO_LEADER)));

    @ParameterizedTest
    @EnumSource(EtcdVersion.class)
    void manyGets_shareRequestsOnlyOn36AndLater(EtcdVersion version) {
        World.run(WorldOptions.of(1).withVersion(version), world -> {
            EtcdClient client = world.client("client");
            IntStream.range(0, MANY).forEach(i -> world.cluster().put("k" + i, "v" + i));
            client.kv().get("first");
            for (int round = 0; round < 3; round++) {
                assertThat(results(world, gets(client)))
                        .map(result -> result.first().orElseThrow().value())
                        .isEqualTo(
                                IntStream.range(0, MANY).mapToObj(i -> "v" + i).toList());
                world.sleep(LIMIT);
            }

            assertThat(batches(world) > 0).isEqualTo(version.isAtLeast(EtcdVersion.V3_6));
            assertThat(versionChecks(world)).isOne();
        });
    }

    @Test
    void fewGets_neverAskForTheVersion() {
        World.run(WorldOptions.of(1), world -> {
            EtcdClient client = world.client("client");
            client.kv().get("first");
            IntStream.range(0, 5)
                    .forEach(_ ->
                            results(world, start(8, i -> client.async().kv().get("k" + i))));

            assertThat(versionChecks(world)).isZero();
        });
    }

    @ParameterizedTest
    @FieldSource("WITHOUT_BATCHING")
    void gets_withAnOptionAgainstIt_areNeverBatched(Consumer<EtcdClient.Builder> settings) {
        run(settings, (world, client) -> {
            results(world, gets(client));

            assertThat(batches(world) + versionChecks(world)).isZero();
        });
    }

    @ParameterizedTest
    @FieldSource("SPECIAL_GETS")
    void specialGets_areNotBatched(UnaryOperator<Get> option) {
        run((world, client) -> {
            int before = batches(world);

            results(world, start(MANY, i -> client.async().kv().get(option.apply(Get.key("k" + i)))));

            assertThat(batches(world)).isEqualTo(before);
        });
    }

    @Test
    void setEndpoints_stopsBatchingUntilTheVersionIsKnownAgain() {
        run((world, client) -> {
            List<CompletableFuture<Get.Result>> queued = gets(client);
            world.requestFaults(request ->
                    request.method().equals("Maintenance/Status") ? RequestFault.REQUEST_SWALLOWED : RequestFault.NONE);
            int sent = batches(world);

            client.setEndpoints(client.endpoints().stream().map(URI::toString).toArray(String[]::new));
            results(world, queued);
            results(world, gets(client));
            assertThat(batches(world)).isEqualTo(sent);

            world.requestFaults(_ -> RequestFault.NONE);
            world.sleep(LIMIT);
            IntStream.range(0, 5).forEach(_ -> results(world, gets(client)));
            assertThat(batches(world)).isGreaterThan(sent);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUEST_SWALLOWED", "REQUEST_LOST", "BAD_GATEWAY_APPLIED"})
    void gatewayThatNeverPassesTransactions_getsNoBatch(RequestFault fault) {
        World.run(WorldOptions.of(1).withEndpointLayout(EndpointLayout.BALANCER), world -> {
            EtcdClient client = world.client("client");
            client.kv().get("first");
            world.requestFaults(request -> request.method().equals("KV/Txn") ? fault : RequestFault.NONE);
            for (int round = 0; round < 3; round++) {
                results(world, gets(client));
                world.sleep(LIMIT);
            }

            assertThat(versionChecks(world)).isPositive();
            assertThat(batches(world)).isZero();
        });
    }

    @Test
    void gatewayThatStopsPassingTransactions_failsNoGet() {
        run((world, client) -> {
            world.requestFaults(request ->
                    request.method().equals("KV/Txn") ? RequestFault.BAD_GATEWAY_APPLIED : RequestFault.NONE);

            results(world, gets(client));
            int rejected = batches(world);
            results(world, gets(client));

            assertThat(batches(world)).isEqualTo(rejected);
        });
    }

    @ParameterizedTest // K8.4
    @ValueSource(booleans = {false, true})
    void failoverToGatewaysThatRejectTransactions_failsNoGet(boolean isCutOff) {
        run((world, client) -> {
            int used = lastUsedMember(world);
            world.requestFaults(
                    request -> request.member() != used && request.method().equals("KV/Txn")
                            ? RequestFault.BAD_GATEWAY_APPLIED
                            : RequestFault.NONE);
            if (isCutOff) {
                world.cluster().cutOff(used);
            } else {
                world.cluster().freeze(used);
            }
            Duration start = world.now();

            results(world, gets(client));

            assertThat(world.now().minus(start)).isLessThan(Duration.ofSeconds(2));
        });
    }

    @Test // F3.1
    void resentGets_afterTheirBatchHadADeadConnection_tryANewConnection() {
        run(builder -> builder.endpoints(FIRST, SECOND).keepEndpointOrder(), (world, client) -> {
            assertThat(batches(world)).isPositive();
            world.requestFaults(
                    request -> request.member() == 1 ? RequestFault.BAD_GATEWAY_APPLIED : RequestFault.NONE);
            world.network().silenceConnections("client");

            results(world, gets(client));
        });
    }

    @Test
    void resentGets_thatWaitForAPermit_skipTheProxyThatTheClientHasLeft() {
        run(builder -> builder.endpoints(FIRST, SECOND).keepEndpointOrder(), (world, client) -> {
            IntStream.range(0, 100).forEach(_ -> results(world, gets(client)));
            world.network().slowDown(Duration.ofMillis(100));
            world.requestFaults(
                    request -> request.member() == 0 ? RequestFault.BAD_GATEWAY_APPLIED : RequestFault.NONE);
            int sent = world.requests().size();
            int before = batches(world);

            results(world, start(2_000, i -> client.async().kv().get("k" + i)));

            assertThat(batches(world)).isGreaterThan(before);
            long atProxy = world.requests().stream()
                    .skip(sent)
                    .filter(request -> request.member() == 0)
                    .count();
            assertThat(atProxy)
                    .as("about one request for each of the 256 permits")
                    .isLessThan(300);
        });
    }

    @Test
    void resentGets_afterSetEndpoints_useTheNewEndpoints() {
        run(builder -> builder.endpoints(FIRST), (world, client) -> {
            int before = batches(world);
            world.network().slowDown(Duration.ofMillis(100));
            world.requestFaults(
                    request -> request.member() == 0 && request.method().equals("KV/Txn")
                            ? RequestFault.BAD_GATEWAY_APPLIED
                            : RequestFault.NONE);
            List<CompletableFuture<Get.Result>> gets = gets(client);
            world.sleep(Duration.ofMillis(50));
            assertThat(batches(world)).isGreaterThan(before);
            int sent = world.requests().size();

            client.setEndpoints(SECOND);

            results(world, gets);
            assertThat(world.requests().stream().skip(sent).filter(request -> !request.isProbe()))
                    .isNotEmpty()
                    .allMatch(request -> request.member() == 1);
        });
    }

    @ParameterizedTest // F21
    @EnumSource(names = {"BAD_GATEWAY_APPLIED", "REQUEST_LOST"})
    void gatewayThatStopsPassingTransactions_withWaitForReady_failsNoGet(RequestFault fault) {
        run(EtcdClient.Builder::waitForReady, (world, client) -> {
            int before = batches(world);
            world.requestFaults(request -> request.method().equals("KV/Txn") ? fault : RequestFault.NONE);

            results(world, gets(client));

            assertThat(batches(world)).isGreaterThan(before);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUEST_SWALLOWED", "REQUEST_LOST"})
    void gatewayThatStartsDroppingTransactions_failsNoLaterGet(RequestFault fault) {
        run((world, client) -> {
            world.requestFaults(request -> request.method().equals("KV/Txn") ? fault : RequestFault.NONE);
            gets(client).forEach(get -> failure(world, get));

            results(world, gets(client));
        });
    }

    @Test
    void gatewayThatResetsTheCheck_isCheckedLessAndLessOften() {
        World.run(WorldOptions.of(1).withEndpointLayout(EndpointLayout.BALANCER), world -> {
            EtcdClient client = world.client("client");
            client.kv().get("first");
            world.requestFaults(request ->
                    request.method().equals("Maintenance/Status") ? RequestFault.REQUEST_LOST : RequestFault.NONE);
            for (int round = 0; round < 20; round++) {
                results(world, gets(client));
                world.sleep(Duration.ofSeconds(6));
            }

            assertThat(versionChecks(world)).isEqualTo(5);
        });
    }

    @ParameterizedTest // C10
    @ValueSource(ints = {0, 1, 2})
    void check_withAMemberOfAnotherCluster_doesNotPreemptTheVote(int stray) {
        run((world, client) -> {
            Lease lease = world.keep(client.leases().grant(Duration.ofMinutes(5)));
            world.network().replaceByOtherCluster(stray);
            world.sleep(Duration.ofMillis(5));
            IntStream.range(0, 3).filter(member -> member != stray).forEach(world.cluster()::freeze);
            world.after(
                    Duration.ofMillis(50),
                    () -> IntStream.range(0, 3)
                            .filter(member -> member != stray)
                            .forEach(world.cluster()::thaw));

            client.setEndpoints(client.endpoints().stream().map(URI::toString).toArray(String[]::new));
            results(world, gets(client));
            world.sleep(Duration.ofSeconds(1));

            assertThat(lease.isAlive()).isTrue();
        });
    }

    @Test
    void failedBatch_doesNotRestartTheOtherBatches() {
        run((world, client) -> {
            world.requestFaults(_ -> RequestFault.NO_LEADER);
            gets(client);
            world.sleep(Duration.ofSeconds(1));
            Duration start = world.now();

            gets(client).forEach(get -> assertThat(failure(world, get)).isPresent());

            assertThat(world.now().minus(start)).isLessThan(Duration.ofMillis(2_500));
        });
    }

    @Test
    void credentialsSupplierThatThrows_isTheCauseOfEachFailure() {
        RuntimeException broken = new IllegalStateException("the vault is sealed");
        AtomicBoolean isBroken = new AtomicBoolean();
        World.run(WorldOptions.of(1).withLogin(true), world -> {
            EtcdClient client = busyClient(
                    world,
                    builder -> builder.credentialsFrom(() -> {
                        if (isBroken.get()) {
                            throw broken;
                        }
                        return new Credentials("root", "simulated");
                    }));
            assertThat(batches(world)).isPositive();
            isBroken.set(true);
            world.cluster().expireTokens();

            gets(client)
                    .forEach(get -> assertThat(failure(world, get).orElseThrow())
                            .cause()
                            .isSameAs(broken));
        });
    }

    @Test
    void largeValuesAfterSmallOnes_areReadIndividually() {
        run(builder -> builder.bodyLimit(300_000), (world, client) -> {
            IntStream.range(0, 100).forEach(_ -> results(world, gets(client)));
            IntStream.range(0, MANY).forEach(i -> world.cluster().put("k" + i, "v".repeat(200_000)));
            int before = batches(world);

            assertThat(results(world, gets(client)))
                    .allMatch(result -> result.first().isPresent());
            assertThat(batches(world)).isGreaterThan(before);
        });
    }

    @Test
    void batchedGets_afterARestore_returnTheRestoredValues() {
        run((world, client) -> {
            long backup = client.kv().put("k0", "old").header().revision();
            client.kv().put("k0", "new");
            world.cluster().restore(backup);
            world.sleep(Duration.ofSeconds(3));

            assertThat(results(world, start(MANY, _ -> client.async().kv().get("k0"))))
                    .allMatch(entry -> entry.orElseThrow().value().equals("old"));
        });
    }

    @ParameterizedTest
    @FieldSource("MEMBER_FAULTS")
    void batchedGets_endLikeSingleGetsAndNoLater(Consumer<World> fault) {
        assertEndsLikeSingleGets(_ -> {}, fault);
    }

    @ParameterizedTest
    @FieldSource("MEMBER_FAULTS")
    void batchedGets_withWaitForReady_endLikeSingleGetsAndNoLater(Consumer<World> fault) {
        assertEndsLikeSingleGets(EtcdClient.Builder::waitForReady, fault);
    }

    @Test // K8.4
    void batchedGets_thatAProxyRejectsLateInAnOutage_failAtMostTwiceAsLate() {
        Consumer<World> fault = DefaultBatchingTest::loseLeaderBeforeAProxyNotices;
        for (EndpointLayout layout : List.of(EndpointLayout.MEMBERS, EndpointLayout.BALANCER)) {
            Ending single = earliestEnding(layout, _ -> {}, false, fault);
            Ending batched = earliestEnding(layout, _ -> {}, true, fault);

            assertThat(batched.failures()).as("%s", layout).isEqualTo(single.failures());
            assertThat(batched.after())
                    .as("%s", layout)
                    .isLessThan(single.after().multipliedBy(2));
        }
    }

    @Test // F21
    void batchedGets_thatAProxyRejectsLateInAnOutage_withWaitForReady_endLikeSingleGets() {
        assertEndsLikeSingleGets(EtcdClient.Builder::waitForReady, DefaultBatchingTest::loseLeaderBeforeAProxyNotices);
    }

    private static void loseLeaderBeforeAProxyNotices(World world) {
        Duration noticedAt = world.now().plusMillis(1_500);
        world.requestFaults(request -> request.member() == 0 && world.now().compareTo(noticedAt) > 0
                ? RequestFault.BAD_GATEWAY_APPLIED
                : RequestFault.NO_LEADER);
    }

    @Test // F21
    void batchedGets_withWaitForReadyAndADeadlineShorterThanAnElection_endLikeSingleGets() {
        assertEndsLikeSingleGets(
                builder -> builder.waitForReady().deadline(Duration.ofSeconds(1)),
                world -> world.requestFaults(_ -> RequestFault.NO_LEADER));
    }

    @Test // F21
    void batchedGets_inAnOutage_waitForEtcdOnlyIfTheirViewDoes() {
        run(EtcdClient.Builder::waitForReady, (world, client) -> {
            IntStream.range(0, 3).forEach(world.cluster()::stop);
            List<CompletableFuture<Get.Result>> waiting = gets(client);
            List<CompletableFuture<Get.Result>> failingFast = gets(BackgroundView.of(client));

            world.sleep(Duration.ofSeconds(4));
            assertThat(failingFast).allMatch(CompletableFuture::isCompletedExceptionally);

            IntStream.range(0, 3).forEach(world.cluster()::start);
            results(world, waiting);
        });
    }

    @Test // F21.1
    void batchedGets_thatWaitForEtcd_allResumeSoonAfterSetEndpoints() {
        run(EtcdClient.Builder::waitForReady, (world, client) -> {
            world.requestFaults(_ -> RequestFault.NOT_SENT);
            List<CompletableFuture<Get.Result>> waiting =
                    start(2_000, i -> client.async().kv().get(Get.key("k" + i)));
            world.sleep(Duration.ofSeconds(4));
            world.requestFaults(_ -> RequestFault.NONE);
            Duration start = world.now();

            client.setEndpoints(client.endpoints().stream().map(URI::toString).toArray(String[]::new));

            results(world, waiting);
            assertThat(world.now().minus(start)).isLessThan(Duration.ofMillis(600));
        });
    }

    private static void assertEndsLikeSingleGets(Consumer<EtcdClient.Builder> settings, Consumer<World> fault) {
        for (EndpointLayout layout : List.of(EndpointLayout.MEMBERS, EndpointLayout.BALANCER)) {
            Ending single = earliestEnding(layout, settings, false, fault);
            Ending batched = earliestEnding(layout, settings, true, fault);

            assertThat(batched.failures()).as("%s", layout).isEqualTo(single.failures());
            assertThat(batched.after())
                    .as("%s", layout)
                    .isLessThan(single.after().plusMillis(5));
        }
    }

    /** Tries three seeds, because a load balancer sends each new connection to a random member. */
    private static Ending earliestEnding(
            EndpointLayout layout, Consumer<EtcdClient.Builder> settings, boolean isBatched, Consumer<World> fault) {
        return IntStream.range(0, 3)
                .mapToObj(seed -> ending(seed, layout, settings, isBatched, fault))
                .min(Comparator.comparing(Ending::after))
                .orElseThrow();
    }

    private record Ending(Duration after, List<Class<?>> failures) {}

    private static Ending ending(
            long seed,
            EndpointLayout layout,
            Consumer<EtcdClient.Builder> settings,
            boolean isBatched,
            Consumer<World> fault) {
        List<Ending> ending = new ArrayList<>();
        World.run(WorldOptions.of(seed).withEndpointLayout(layout), world -> {
            EtcdClient client = busyClient(world, settings.andThen(builder -> builder.batchGets(isBatched)));
            assertThat(batches(world) > 0).isEqualTo(isBatched);
            fault.accept(world);
            Duration start = world.now();
            List<CompletableFuture<Get.Result>> gets = gets(client);
            List<Class<?>> failures = gets.stream()
                    .flatMap(get -> failure(world, get).stream())
                    .<Class<?>>map(Throwable::getClass)
                    .distinct()
                    .toList();
            ending.add(new Ending(world.now().minus(start), failures));
        });
        return ending.get(0);
    }

    @Test
    void cancelledGet_isObservedLikeASingleGet() {
        List<String> observed = new ArrayList<>();
        CallObserver observer = call -> result ->
                result.failure().ifPresent(failure -> observed.add(call.operation() + " " + failure.getClass()));
        run(builder -> builder.observer(observer), (world, client) -> {
            List<CompletableFuture<Boolean>> gets =
                    start(MANY, i -> client.async().kv().get("k" + i).thenApply(Optional::isEmpty));

            gets.get(0).cancel(true);
            gets.get(MANY - 1).cancel(true);

            results(world, gets.subList(1, MANY - 1));
            assertThat(observed).hasSize(2).containsOnly("KV/Range " + CallCancelledException.class);
        });
    }

    private static void run(BiConsumer<World, EtcdClient> scenario) {
        run(_ -> {}, (world, client) -> {
            assertThat(batches(world)).isPositive();
            scenario.accept(world, client);
        });
    }

    private static void run(Consumer<EtcdClient.Builder> settings, BiConsumer<World, EtcdClient> scenario) {
        World.run(WorldOptions.of(1), world -> scenario.accept(world, busyClient(world, settings)));
    }

    private static int lastUsedMember(World world) {
        return world.requests().get(world.requests().size() - 1).member();
    }

    private static int versionChecks(World world) {
        return (int) world.requests().stream()
                .map(Request::method)
                .filter("Maintenance/Status"::equals)
                .count();
    }
}
