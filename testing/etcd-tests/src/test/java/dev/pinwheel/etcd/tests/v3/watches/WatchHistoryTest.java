package dev.pinwheel.etcd.tests.v3.watches;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Opens watches and mirrors on real etcd from many threads that share one client, and checks their results against the
 * recorded writes.
 */
@Tag("real-etcd")
@Tag("slow")
class WatchHistoryTest {

    private static final int THREADS = 30;

    @ParameterizedTest // V1, V5
    @FieldSource(EtcdVersions.EACH_VERSION)
    void hundredsOfWatches_agreeWithTheHistory(String version) throws InterruptedException, ExecutionException {
        run(version, 400);
    }

    @ParameterizedTest // V1, V5
    @FieldSource(EtcdVersions.EACH_VERSION)
    @Tag("full")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void thousandsOfWatches_agreeWithTheHistory(String version) throws InterruptedException, ExecutionException {
        run(version, 20_000);
    }

    private static void run(String version, int rounds) throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try (RealEtcdCommand etcd = RealEtcdCommand.start(version);
                EtcdClient client = V3Clients.of(etcd)) {
            WatchWorkload workload = new WatchWorkload(client);
            AtomicInteger left = new AtomicInteger(rounds);
            List<Callable<Boolean>> workers = IntStream.range(0, THREADS)
                    .mapToObj(seed -> worker(workload, new Random(seed), left))
                    .toList();
            for (Future<Boolean> worker : threads.invokeAll(workers)) {
                worker.get();
            }
            List<String> faults = workload.faults();
            System.out.printf(
                    "etcd %s: %d mirrors and watches, %d gaps reported by watches, %d wrong%n",
                    version, workload.compared(), workload.gaps(), faults.size());
            assertThat(faults).isEmpty();
            assertThat(workload.compared()).isEqualTo(rounds);
        } finally {
            threads.shutdownNow();
        }
    }

    private static Callable<Boolean> worker(WatchWorkload workload, Random random, AtomicInteger left) {
        return () -> {
            while (left.getAndDecrement() > 0) {
                workload.round(random);
            }
            return true;
        };
    }
}
