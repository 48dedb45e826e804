package dev.pinwheel.etcd.tests.v3.leases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.lease.Lease;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that one client can keep 10,000 leases alive on a three-member cluster. */
@Tag("real-etcd")
@Tag("full")
@SuppressWarnings("try") // The test closes the client inside its try block, to time the revocations.
class ManyLeasesTest {
    private static final int LEASES = 10_000;
    private static final Duration TTL = Duration.ofSeconds(20);

    @Test // L2
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void tenThousandLeases_areKeptAliveWithoutThreadsOfTheirOwn() {
        try (RealEtcd etcd = RealEtcd.startVersion(V3Clients.VERSION, 3);
                EtcdClient client = V3Clients.withDefaultTimes()
                        .endpoints(etcd.endpoints())
                        .deadline(Duration.ofMinutes(5))
                        .build()) {
            long begin = System.nanoTime();
            List<Lease> leases =
                    IntStream.range(0, LEASES)
                            .mapToObj(_ -> client.async().leases().grant(TTL))
                            .toList()
                            .stream()
                            .map(CompletableFuture::join)
                            .toList();
            long granted = System.nanoTime();
            ProcessHandle self = ProcessHandle.current();
            Duration cpuBefore = self.info().totalCpuDuration().orElse(Duration.ZERO);
            await().atMost(TTL.multipliedBy(3)).until(() -> System.nanoTime() - granted > 2 * TTL.toNanos());
            Duration cpu = self.info().totalCpuDuration().orElse(Duration.ZERO).minus(cpuBefore);
            assertThat(leases).allMatch(Lease::isAlive);
            assertThat(client.leases().list()).hasSize(LEASES);
            int threads = Thread.activeCount();
            long closing = System.nanoTime();
            client.close();
            System.out.printf(
                    "%d leases: granted in %d ms, renewed for %d s with %d ms of processor time, %d threads,"
                            + " revoked in %d ms%n",
                    LEASES,
                    (granted - begin) / 1_000_000,
                    2 * TTL.toSeconds(),
                    cpu.toMillis(),
                    threads,
                    (System.nanoTime() - closing) / 1_000_000);
            assertThat(threads).isLessThan(100);
        }
    }
}
