package dev.pinwheel.etcd.tests.network;

import static dev.pinwheel.etcd.tests.network.Application.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.Mirror;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs mixed workloads through real load balancers. */
@Tag("real-etcd")
@Tag("slow")
class RealBalancersTest {
    private static final int WRITES_PER_PHASE = 300;

    private static final Bytes LARGE_VALUE = Bytes.of(new byte[1_000_000]);
    private static final int VALUES_PER_RANGE = 14;

    /** Limits the large puts to about 400 MB in total, which is well within etcd's storage quota. */
    private static final int PUTS_PER_WRITER = 100;

    /** With 10 KB each, these events overflow the client's buffer, its flow-control window and the socket buffers. */
    private static final int EVENTS = 7_000;

    private final Writes writes = new Writes();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch end = new CountDownLatch(1);

    @AfterEach
    void endThreads() {
        threads.shutdownNow();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("real-time")
    @Execution(ExecutionMode.CONCURRENT)
    void reload_losesNothing(Balancer.Kind kind, @TempDir Path dir) throws Exception {
        // Use a long election timeout, so that a busy machine does not trigger an unrelated election.
        try (RealEtcd etcd = RealEtcd.startVersion(V3Clients.VERSION, 3, "--election-timeout=3000");
                Balancer balancer = Balancer.start(kind, etcd, dir);
                EtcdClient direct =
                        V3Clients.withDefaultTimes().endpoints(etcd.endpoints()).build();
                EtcdClient client = EtcdClient.builder()
                        .transport(V3Clients.TRANSPORT)
                        .endpoints(List.of(balancer.endpoint()))
                        .deadline(Application.TIMEOUT)
                        .build();
                Watcher watcher = client.kv().watch(Writes.RANGE);
                Mirror mirror = client.kv().mirror(Writes.RANGE)) {
            Application application = Application.start(client);
            Future<List<EtcdException>> puts = repeat(() -> writes.put(client.kv()));
            Future<List<EtcdException>> gets = repeat(() -> writes.get(client.kv()));
            Future<List<EtcdException>> once =
                    repeat(() -> writes.put(client.kv().exactlyOnce()));

            awaitWrites();
            balancer.reload();
            awaitWrites();
            end.countDown();

            assertThat(once.get()).as("failed exactly-once writes").isEmpty();
            // A TCP load balancer cannot send GOAWAY before closing a connection, so in-flight calls may fail.
            int allowed = kind == Balancer.Kind.HAPROXY_TCP ? 2 : 0;
            assertThat(puts.get()).as("failed puts").hasSizeLessThanOrEqualTo(allowed);
            assertThat(gets.get()).as("failed gets").hasSizeLessThanOrEqualTo(allowed);
            application.assertCarriesOn(direct);
            List<KeyValue> stored = direct.kv().get(Get.range(Writes.RANGE)).entries();
            writes.assertAgreeWith(stored, watcher);
            eventually().until(() -> mirror.entries().equals(stored));
            assertThat(direct.locks().tryAcquire("job", Duration.ofMillis(100))).isEmpty();
        }
    }

    static Stream<Arguments> balancersAndTransports() {
        return Stream.of(Balancer.Kind.values())
                .flatMap(kind -> V3Clients.TRANSPORTS.stream().map(transport -> Arguments.of(kind, transport)));
    }

    /**
     * While one stream's window is full, HAProxy's HTTP/2 mode stops reading the whole connection. Keep the default
     * windows: a range has to overflow the usual 1 MiB, and OkHttp's 16 MiB takes longer to drain than the lock's TTL.
     */
    @ParameterizedTest // F24, T8.9
    @MethodSource("balancersAndTransports")
    @Tag("full")
    void largeCallsSnapshotAndSlowWatch_failNoCallAndKeepTheLock(
            Balancer.Kind kind, String transport, @TempDir Path dir) throws Exception {
        try (RealEtcd etcd = RealEtcd.startVersion(V3Clients.VERSION, 1, "--unsafe-no-fsync");
                Balancer balancer = Balancer.start(kind, etcd, dir);
                EtcdClient direct =
                        V3Clients.builder().endpoints(etcd.endpoints()).build();
                EtcdClient client = EtcdClient.builder()
                        .transport(transport)
                        .endpoints(List.of(balancer.endpoint()))
                        .build();
                Lock lock = client.locks().withTtl(V3Clients.SHORT_TTL).acquire("job");
                Watcher watcher = client.kv().watch(KeyRange.prefix("events/"))) {
            IntStream.range(0, VALUES_PER_RANGE).forEach(i -> direct.kv().put("large/" + i, LARGE_VALUE));
            long lease = direct.leases().grantOnce(Duration.ofHours(1));
            writeEvents(direct);
            List<Future<?>> callers = startLargeCalls(client);
            Future<?> snapshot = threads.submit(() -> client.maintenance().snapshot(dir.resolve("backup")));

            // Read slowly for twice the lock's TTL. The first events are already buffered, so skip through them.
            int read = 0;
            for (; read < 1_900; read++) {
                assertNextEvent(watcher, read);
            }
            long slowUntil =
                    System.nanoTime() + V3Clients.SHORT_TTL.multipliedBy(2).toNanos();
            Future<?> renewals = threads.submit(() -> {
                while (!end.await(1, TimeUnit.SECONDS)) {
                    client.leases().renew(lease);
                }
                return null;
            });
            for (; System.nanoTime() - slowUntil < 0; read++) {
                assertNextEvent(watcher, read);
                Thread.sleep(25);
            }
            end.countDown();

            assertThat(lock.isHeld()).as("the lock is held").isTrue();
            assertThat(renewals).as("explicit renewals").succeedsWithin(Application.TIMEOUT);
            assertThat(snapshot).as("the snapshot").succeedsWithin(Application.TIMEOUT);
            for (Future<?> caller : callers) {
                assertThat(caller).as("large calls").succeedsWithin(Application.TIMEOUT);
            }
            for (; read < EVENTS; read++) {
                assertNextEvent(watcher, read);
            }
            assertThat(direct.locks().tryAcquire("job", Duration.ofMillis(100))).isEmpty();
        }
    }

    private static void writeEvents(EtcdClient writer) {
        Bytes value = Bytes.of(new byte[10_000]);
        IntStream.range(0, EVENTS).forEach(i -> writer.kv().put("events/" + i, value));
    }

    private static void assertNextEvent(Watcher watcher, int number) {
        assertThat(watcher.next(Application.TIMEOUT).map(event -> ((WatchEvent.Put) event).key()))
                .contains("events/" + number);
    }

    /** Starts two readers of large ranges and four writers of large values. Each stops at its first failure. */
    private List<Future<?>> startLargeCalls(EtcdClient client) {
        List<Future<?>> callers = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            callers.add(threads.submit(() -> {
                do {
                    assertThat(client.kv().get(Get.prefix("large/")).entries().size())
                            .isEqualTo(VALUES_PER_RANGE);
                } while (end.getCount() > 0);
            }));
        }
        for (int i = 0; i < 4; i++) {
            callers.add(threads.submit(() -> {
                for (int put = 0; put < PUTS_PER_WRITER && end.getCount() > 0; put++) {
                    client.kv().put("other", LARGE_VALUE);
                }
            }));
        }
        return callers;
    }

    private void awaitWrites() {
        int wanted = writes.acknowledged() + WRITES_PER_PHASE;
        eventually().atMost(Duration.ofMinutes(1)).until(() -> writes.acknowledged() >= wanted);
    }

    /** Repeats a call in the background until the workload stops, and collects its failures. */
    private Future<List<EtcdException>> repeat(Callable<Optional<EtcdException>> call) {
        return threads.submit(() -> {
            List<EtcdException> failures = new ArrayList<>();
            while (!end.await(5, TimeUnit.MILLISECONDS)) {
                call.call().ifPresent(failures::add);
            }
            return failures;
        });
    }
}
