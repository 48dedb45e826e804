package dev.pinwheel.etcd.tests.v3.watches;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.provider.RecipeSupport;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.recipes.Worker;
import dev.pinwheel.etcd.testing.ClientLog;
import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.GrpcProxy;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.testing.Relay;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.Mirror;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests that the application's watches end behind {@code etcd grpc-proxy}, and that the client's own keep working. */
@Tag("real-etcd")
@Tag("more-etcd")
@ParameterizedClass
@FieldSource(EtcdVersions.EACH_VERSION)
class WatchesThroughProxyTest {
    /** Shorter than the 30 s after which the client reads a key again without an event. */
    private static final Duration SOON = Duration.ofSeconds(20);

    private static RealEtcdCommand etcd;
    private static GrpcProxy proxy;

    @Parameter
    String version;

    private Relay relay;
    private EtcdClient client;
    private EtcdClient direct;

    @BeforeParameterizedClassInvocation
    static void start(String version) {
        assumeFalse(
                EtcdVersions.releaseOf(version).matches("3\\.4\\.(\\d|1[0-8])"),
                "a progress request crashes the proxy of etcd 3.4.18 and earlier");
        etcd = RealEtcdCommand.start(version);
        proxy = GrpcProxy.startVersion(version, etcd.endpoints());
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        if (etcd != null) { // The field is null if this etcd version is not installed.
            proxy.close();
            etcd.close();
            etcd = null;
        }
    }

    @BeforeEach
    void connect() {
        relay = Relay.to(proxy.endpoint());
        client = V3Clients.builder().endpoints(relay.endpoint()).build();
        direct = V3Clients.of(etcd);
    }

    @AfterEach
    void close() {
        client.close();
        direct.close();
        relay.close();
    }

    private static void assertNamesTheProxy(Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOf(InvalidResponseException.class)
                .hasMessageContainingAll("etcd grpc-proxy", "load balancer", "etcd gateway");
    }

    private WatchPosition compact() {
        direct.kv().put("elsewhere", "1");
        direct.kv().put("elsewhere", "2");
        WatchPosition compacted = direct.kv().put("elsewhere", "3").position();
        direct.maintenance().compact(compacted.revision());
        return compacted;
    }

    @Test // V1.3
    void watches_endWithAnExceptionThatNamesTheProxy() {
        WatchOptions old = WatchOptions.from(direct.kv().put("a", "1").position());
        compact();
        for (WatchOptions options : List.of(WatchOptions.fromNow(), old, old.snapshotAfterGap())) {
            try (Watcher watcher = client.kv().watch(KeyRange.key("a"), options)) {
                assertNamesTheProxy(() -> watcher.next(SOON));
            }
        }
    }

    @Test // V1.3
    void mirror_endsWithAnExceptionThatNamesTheProxy() {
        try (Mirror mirror = client.kv().mirror(KeyRange.prefix("mirror/"))) {
            await().atMost(SOON).untilAsserted(() -> assertNamesTheProxy(mirror::entries));
        }
    }

    @Test // V1.3
    void watch_ofAUserWhomTheProxyDeniesThePing_alsoEnds() {
        try (RealEtcdCommand secured = RealEtcdCommand.start(version);
                GrpcProxy inFront = GrpcProxy.startVersion(version, secured.endpoints());
                EtcdClient root = V3Clients.of(secured)) {
            root.auth().users().add("root", "root");
            root.auth().users().grant("root", "root");
            root.auth().enable();
            try (EtcdClient anonymous = V3Clients.builder()
                            .endpoints(inFront.endpoint().toString())
                            .build();
                    Watcher watcher = anonymous.kv().watch(KeyRange.key("a"), WatchOptions.after(1))) {
                assertNamesTheProxy(() -> watcher.next(SOON));
            }
        }
    }

    @Test // V1.5
    void waiter_getsTheLock_evenAfterALostConnection() {
        Lock held = direct.locks().acquire("job");
        CompletableFuture<Lock> waiter = client.async().locks().acquire("job");
        await().atMost(SOON).until(() -> direct.kv().children("job/").size() == 2);
        compact();
        relay.switchTo(proxy.endpoint());

        held.close();

        assertThat(waiter).succeedsWithin(SOON).matches(Lock::isHeld);
    }

    @Test // V1.5
    void deletedRegistration_returns() {
        var _ = client.leases().register(Put.of("me", "up"), Duration.ofMinutes(1));

        direct.kv().delete("me");

        await().atMost(SOON).until(() -> direct.kv().get("me").isPresent());
    }

    @Test // V1.5
    void observer_seesEachLeader_evenAfterALostConnection() throws Exception {
        List<Optional<String>> leaders = new CopyOnWriteArrayList<>();
        try (AutoCloseable _ = client.elections().observe("leader", leaders::add)) {
            for (String name : List.of("first", "second")) {
                try (AutoCloseable _ = direct.elections().campaign("leader", name)) {
                    await().atMost(SOON).until(() -> leaders.contains(Optional.of(name)));
                }
                relay.switchTo(proxy.endpoint());
            }
        }
    }

    @Test // V1.5
    void shards_run_andMove() {
        Set<Integer> running = ConcurrentHashMap.newKeySet();
        try (Worker _ = Recipes.of(client).shards("work", 4, shard -> {
            running.add(shard.number());
            try {
                new CountDownLatch(1).await();
            } finally {
                running.remove(shard.number());
            }
        })) {
            await().atMost(SOON).until(() -> running.size() == 4);
            relay.switchTo(proxy.endpoint());
            try (Worker _ = Recipes.of(direct).shards("work", 4, _ -> new CountDownLatch(1).await())) {
                await().atMost(SOON).until(() -> running.equals(Set.of(0, 1)));
            }
        }
    }

    @Test // V5.8, V5.11
    void quietOwnMirror_afterACompaction_catchesUpWithoutAGap() {
        try (ClientLog log = new ClientLog();
                Mirror mirror = RecipeSupport.forClient(client).mirror(KeyRange.prefix("unchanged/"))) {
            mirror.await(direct.kv().put("unchanged/a", "1").position());
            List<KeyValue> before = mirror.entries();

            mirror.await(compact());

            assertThat(mirror.entries()).isSameAs(before);
            mirror.await(direct.kv().put("unchanged/a", "2").position());
            assertThat(mirror.entries()).map(KeyValue::value).containsExactly("2");
            assertThat(log.lines()).noneMatch(line -> line.contains("unchanged/"));
        }
    }

    @Test // C1, C8
    void sync_saysThatThereAreNoMembers() {
        assertThatThrownBy(client::sync).isInstanceOf(InvalidResponseException.class);
    }
}
