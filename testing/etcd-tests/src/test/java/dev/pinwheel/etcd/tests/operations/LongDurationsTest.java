package dev.pinwheel.etcd.tests.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.pinwheel.etcd.ClientBuilder;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.SrvDiscovery;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.migrate.V2Migration;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.spring.EtcdLockProvider;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.CreateInOrderOptions;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Put;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Each public {@link Duration} parameter either works with a huge value, or rejects it immediately. */
@Tag("slow")
class LongDurationsTest {
    /**
     * Durations that overflow a long when converted to milliseconds, converted to nanoseconds, or added to the current
     * time.
     */
    private static final List<Duration> HUGE = List.of(
            ChronoUnit.FOREVER.getDuration(), Duration.ofMillis(Long.MAX_VALUE), Duration.ofNanos(Long.MAX_VALUE));

    private static final Duration TTL = Duration.ofMinutes(1);
    private static final Put PUT = Put.of("a", "1");

    @AutoClose
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(1);

    @TestFactory
    List<DynamicTest> builderOptions() {
        return List.of(
                option("deadline", ClientBuilder::deadline),
                option("responseTimeout", ClientBuilder::responseTimeout),
                option("startupTimeout", ClientBuilder::startupTimeout),
                option("livenessProbeAfter", ClientBuilder::livenessProbeAfter),
                option("quorumProbeInterval", ClientBuilder::quorumProbeInterval),
                option("connectTimeout", (builder, time) -> builder.transportOptions(it -> it.connectTimeout(time))),
                option(
                        "connectionIdleTimeout",
                        (builder, time) -> builder.transportOptions(it -> it.connectionIdleTimeout(time))),
                works(
                        "SrvDiscovery.withTimeout",
                        time -> assertThat(SrvDiscovery.under("example.test")
                                        .withTimeout(time)
                                        .timeout())
                                .isEqualTo(time)));
    }

    @TestFactory
    Stream<DynamicTest> v3Api() {
        EtcdClient etcd = v3().build();
        Recipes recipes = Recipes.of(etcd);
        return Stream.of(
                        works("withDeadline", time -> exercise(etcd.withDeadline(time))),
                        works("awaitAvailable", etcd::awaitAvailable),
                        works("autoSync", time -> etcd.autoSync(time).close()),
                        works("Watcher.next", time -> {
                            try (var watcher = etcd.kv().watch(KeyRange.key("a"))) {
                                etcd.kv().put(PUT);
                                assertThat(watcher.next(time)).isPresent();
                            }
                        }),
                        works("tryClaim", time -> {
                            try (var session = etcd.leases().openSession(TTL)) {
                                session.tryClaim(Put.of("claim", ""), time)
                                        .orElseThrow()
                                        .close();
                            }
                        }),
                        works(
                                "tryAcquire",
                                time -> etcd.locks()
                                        .tryAcquire("lock", time)
                                        .orElseThrow()
                                        .close()),
                        works(
                                "async tryAcquire",
                                time -> etcd.async()
                                        .locks()
                                        .tryAcquire("lock", time)
                                        .join()
                                        .orElseThrow()
                                        .close()),
                        works(
                                "tryAcquireRead",
                                time -> recipes.readWriteLock("rw")
                                        .tryAcquireRead(time)
                                        .orElseThrow()
                                        .close()),
                        works(
                                "tryAcquireWrite",
                                time -> recipes.readWriteLock("rw")
                                        .tryAcquireWrite(time)
                                        .orElseThrow()
                                        .close()),
                        works(
                                "EtcdSemaphore.tryAcquire",
                                time -> recipes.semaphore("permits", 1)
                                        .tryAcquire(time)
                                        .orElseThrow()
                                        .close()),
                        works("EtcdLockProvider", time -> new EtcdLockProvider(etcd, "jobs/", time).close()),
                        rejects("Put.withTtl", time -> etcd.kv().put(PUT.withTtl(time))),
                        rejects("grant", etcd.leases()::grant),
                        rejects("grantOnce", etcd.leases()::grantOnce),
                        rejects("openSession", etcd.leases()::openSession),
                        rejects("register", time -> etcd.leases().register(PUT, time)),
                        rejects("Locks.withTtl", etcd.locks()::withTtl),
                        rejects("Elections.withTtl", etcd.elections()::withTtl),
                        rejects("Recipes.withTtl", recipes::withTtl),
                        rejects(
                                "async grant",
                                time -> etcd.async().leases().grant(time).join()),
                        rejects(
                                "async register",
                                time -> etcd.async()
                                        .leases()
                                        .register(PUT, time)
                                        .join()),
                        rejects("AsyncLocks.withTtl", etcd.async().locks()::withTtl),
                        rejects("AsyncElections.withTtl", etcd.async().elections()::withTtl))
                .onClose(etcd::close);
    }

    @TestFactory
    Stream<DynamicTest> v2Api() {
        EtcdV2Client etcd = v2().build();
        return Stream.of(
                        works("withDeadline", time -> exercise(etcd.withDeadline(time), TTL)),
                        works(
                                "async withDeadline",
                                time -> etcd.async()
                                        .withDeadline(time)
                                        .keys()
                                        .set("/a", "1")
                                        .join()),
                        works("awaitAvailable", etcd::awaitAvailable),
                        works("autoSync", time -> etcd.autoSync(time).close()),
                        works("Watcher.next", time -> exercise(etcd, time)),
                        works("awaitCaughtUp and followFor", time -> migrate(etcd, time)),
                        rejects("refresh", time -> etcd.keys().refresh("/a", time)),
                        rejects(
                                "async refresh",
                                time -> etcd.async().keys().refresh("/a", time).join()),
                        rejects("SetOptions.ttl", SetOptions::ttl),
                        rejects("SetOptions.refresh", SetOptions::refresh),
                        rejects("SetOptions.withTtl", SetOptions.none()::withTtl),
                        rejects("CreateInOrderOptions.ttl", CreateInOrderOptions::ttl),
                        rejects("CreateInOrderOptions.withTtl", CreateInOrderOptions.none()::withTtl))
                .onClose(etcd::close);
    }

    @TestFactory
    List<DynamicTest> embeddedCluster() {
        return List.of(
                serverOption("progressInterval", EmbeddedEtcd.Builder::progressInterval),
                serverOption("requestTimeout", EmbeddedEtcd.Builder::requestTimeout),
                serverOption("electionTimeout", EmbeddedEtcd.Builder::electionTimeout),
                serverOption("followerLag", EmbeddedEtcd.Builder::followerLag),
                stalls("Fault.delay", Fault::delay),
                stalls("Fault.slowDrip", time -> Fault.slowDrip(1, time)));
    }

    private static DynamicTest works(String name, Consumer<Duration> call) {
        return dynamicTest(name, () -> HUGE.forEach(call));
    }

    private static DynamicTest rejects(String name, Function<Duration, ?> call) {
        return works(name, time -> assertThatIllegalArgumentException().isThrownBy(() -> call.apply(time)));
    }

    private DynamicTest option(String name, BiConsumer<ClientBuilder<?, ?>, Duration> option) {
        return works(name, time -> {
            for (String transport : V3Clients.TRANSPORTS) {
                EtcdClient.Builder builder = v3().transport(transport);
                option.accept(builder, time);
                try (EtcdClient etcd = builder.build()) {
                    exercise(etcd);
                }
            }
            EtcdV2Client.Builder builder = v2();
            option.accept(builder, time);
            try (EtcdV2Client etcd = builder.build()) {
                exercise(etcd, TTL);
            }
        });
    }

    private static DynamicTest serverOption(String name, BiConsumer<EmbeddedEtcd.Builder, Duration> option) {
        return works(name, time -> {
            EmbeddedEtcd.Builder builder = EmbeddedEtcd.builder().members(3);
            option.accept(builder, time);
            try (EmbeddedEtcd other = builder.start();
                    EtcdClient etcd = V3Clients.builder()
                            .endpoints(List.of(other.leader().orElseThrow().uri()))
                            .build()) {
                exercise(etcd);
            }
        });
    }

    private static DynamicTest stalls(String name, Function<Duration, Fault> fault) {
        return works(name, time -> {
            try (EmbeddedEtcd other = EmbeddedEtcd.start(1);
                    EtcdV2Client etcd =
                            Transports.client().endpoints(other.endpoints()).build()) {
                etcd.keys().set("/a", "1");
                other.faults().next(1).inject(fault.apply(time));
                assertThatThrownBy(() ->
                                etcd.withDeadline(Duration.ofMillis(50)).keys().set("/a", "2"))
                        .isInstanceOf(DeadlineExceededException.class);
            }
        });
    }

    /** Runs each kind of operation that does its own arithmetic with timeouts. */
    private static void exercise(EtcdClient etcd) {
        etcd.kv().joined().put(PUT.withTtl(TTL));
        etcd.kv().exactlyOnce().joined().put(PUT.withTtl(TTL));
        etcd.kv().exactlyOnce().transact(tx -> tx.put(PUT));
        etcd.locks().tryAcquire("lock", TTL).orElseThrow().close();
        try (var session = etcd.leases().openSession(TTL);
                var registration = session.register(Put.of("me", "1"));
                var mirror = etcd.kv().mirror(KeyRange.key("a"))) {
            registration.update("2");
            mirror.await(etcd.kv().put(PUT).position());
        }
    }

    private static void exercise(EtcdV2Client etcd, Duration wait) {
        try (var watcher = etcd.keys().watcher("/a")) {
            etcd.keys().set("/a", "1");
            assertThat(watcher.next(wait)).isPresent();
        }
    }

    private void migrate(EtcdV2Client from, Duration time) {
        from.keys().set("/app/a", "1");
        try (EtcdClient to = v3().build()) {
            V2Migration migration = V2Migration.from(from, "/app").to(to).start();
            try (migration) {
                migration.awaitCaughtUp(time);
            }
            assertThatThrownBy(() -> migration.followFor(time)).hasMessageContaining("closed");
        }
    }

    private EtcdClient.Builder v3() {
        return V3Clients.builder().endpoints(cluster.endpoints());
    }

    private EtcdV2Client.Builder v2() {
        return Transports.client().endpoints(cluster.endpoints());
    }
}
