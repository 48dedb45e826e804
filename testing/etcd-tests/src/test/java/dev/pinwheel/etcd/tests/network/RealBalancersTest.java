package dev.pinwheel.etcd.tests.network;

import static dev.pinwheel.etcd.tests.network.Application.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.Mirror;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs a mixed workload through a real load balancer while it reloads its configuration. */
@Tag("real-etcd")
@Tag("slow")
class RealBalancersTest {
    private static final int WRITES_PER_PHASE = 300;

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
