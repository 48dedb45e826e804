package dev.pinwheel.etcd.internal.v3.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class LeaseHoldersTest {
    private final LeaseHolders holders = new LeaseHolders();

    @Test
    @Timeout(20) // If adding a holder took linear time, this would take minutes.
    void manyHolders_areNotifiedInOrder() {
        int count = 300_000;
        List<Integer> notified = new ArrayList<>();
        IntStream.range(0, count).forEach(number -> {
            CompletableFuture<String> notice = new CompletableFuture<>();
            var _ = notice.thenRun(() -> notified.add(number));
            holders.add(notice);
        });

        holders.notifyOfLoss("lost");

        assertThat(notified).hasSize(count).isSorted();
    }

    @Test
    void holderThatWasAddedTwice_isRemovedOnce() {
        CompletableFuture<String> first = new CompletableFuture<>();
        CompletableFuture<String> second = new CompletableFuture<>();
        List.of(first, second, first).forEach(holders::add);

        assertThat(holders.remove(first)).isFalse();
        holders.notifyOfLoss("lost");

        assertThat(first).isNotDone();
        assertThat(second).isCompletedWithValue("lost");
        assertThat(holders.remove(second)).isTrue();
        assertThat(holders.remove(second)).isFalse();
        assertThat(holders.isEmpty()).isTrue();
    }
}
