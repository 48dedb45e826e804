package dev.pinwheel.etcd.internal.v3.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.runtime.SystemRuntime;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class LeaseHoldersTest {
    @AutoClose
    private final Timer timer = new Timer(new SystemRuntime());

    @SuppressWarnings("NullAway") // A lease that is never renewed needs no Renewals.
    private final ManagedLease lease = new ManagedLease(
            1,
            LeaseTiming.startingAt(System.nanoTime(), Duration.ofHours(1)),
            null,
            timer,
            timer,
            new LostLeases(),
            (_, _) -> {});

    @Test
    @Timeout(20) // If adding a holder took linear time, this would take minutes.
    void manyHolders_areNotifiedInOrder() {
        int count = 300_000;
        List<Integer> notified = new ArrayList<>();
        IntStream.range(0, count).forEach(number -> {
            CompletableFuture<String> notice = new CompletableFuture<>();
            var _ = notice.thenRun(() -> notified.add(number));
            lease.addHolder(notice);
        });

        lease.lose("a test");

        assertThat(notified).hasSize(count).isSorted();
    }

    @Test
    void lostLease_isRevocableOnceItsLastHolderHasStopped() {
        CompletableFuture<String> stopped = new CompletableFuture<>();
        Runnable removeStopped = lease.addHolder(stopped);
        Runnable removeLast = lease.addHolder(new CompletableFuture<>());
        removeStopped.run();

        lease.lose("a test");
        removeStopped.run();

        assertThat(stopped).isNotDone();
        assertThat(lease.revocable()).isNotDone();
        removeLast.run();
        assertThat(lease.revocable()).isDone();
    }
}
