package dev.pinwheel.etcd.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.provider.RecipeSupport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The time between the interrupt of a shard's job and its end, and between its end and its next start. */
class EndingJobsTest extends WithCluster {

    @Test
    void job_ofAClosingWorker_learnsOfItsDeletedKey() throws Exception {
        CompletableFuture<Shard> started = new CompletableFuture<>();
        CompletableFuture<Void> saved = new CompletableFuture<>();
        CompletableFuture<Void> lost = new CompletableFuture<>();
        Worker worker = recipes.shards("a", 1, shard -> {
            shard.onLost(() -> lost.complete(null));
            started.complete(shard);
            saved.join(); // An interrupt does not end it.
        });
        Shard shard = started.get();
        try {
            CompletableFuture<Thread> closing = new CompletableFuture<>();
            Future<?> closed = threads.submit(() -> {
                closing.complete(Thread.currentThread());
                worker.close();
            });
            eventually(() -> closing.get().getState() != Thread.State.RUNNABLE);

            other.kv().delete("a/owners/0");

            assertThat(lost).succeedsWithin(Duration.ofSeconds(10));
            assertThat(shard.isHeld()).isFalse();
            assertThat(closed).isNotDone();
        } finally {
            saved.complete(null);
        }
        awaitKeys("a/", 0);
    }

    @Test
    @SuppressWarnings("try") // The worker only has to stay open.
    @Tag("slow")
    void actions_ofAJobThatReturnsAtTheLoss_stillRun() throws Exception {
        CompletableFuture<Shard> started = new CompletableFuture<>();
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        CompletableFuture<Void> early = new CompletableFuture<>();
        CompletableFuture<Void> late = new CompletableFuture<>();
        try (Worker worker = recipes.shards("a", 1, shard -> {
            shard.onLost(() -> early.complete(null));
            thread.complete(Thread.currentThread());
            started.complete(shard);
            new CountDownLatch(1).await();
        })) {
            Shard shard = started.get();

            other.kv().delete("a/owners/0");
            thread.get().join();
            shard.onLost(() -> late.complete(null)); // Certainly begins after the end of the job.

            assertThat(CompletableFuture.allOf(early, late)).succeedsWithin(Duration.ofSeconds(10));
        }
    }

    /** The action must outlast the job, because the job may have started work that the action stops. */
    @Test
    @Tag("slow") // Waits for the second start.
    @SuppressWarnings("try") // The worker only has to stay open.
    void actionOfAnEarlierStart_stillRunsAtTheLoss() throws Exception {
        AtomicInteger starts = new AtomicInteger();
        CompletableFuture<Void> lost = new CompletableFuture<>();
        try (Worker worker = recipes.shards("a", 1, shard -> {
            if (starts.incrementAndGet() == 1) {
                shard.onLost(() -> lost.complete(null));
            } else {
                lost.completeOnTimeout(null, 20, TimeUnit.SECONDS).join(); // An interrupt does not end it.
            }
        })) {
            eventually(() -> starts.get() > 1);

            other.kv().delete("a/owners/0");

            assertThat(lost).succeedsWithin(Duration.ofSeconds(10));
        }
    }

    /** A job that ends by itself waits for the same future once a second, for as long as it has its shard. */
    @Test
    void wait_whoseTimeIsOver_leavesNothingAtItsFuture() throws Exception {
        CompletableFuture<Void> stopping = new CompletableFuture<>();

        assertThat(RecipeSupport.forClient(etcd).await(stopping, 1)).isFalse();

        assertThat(stopping.getNumberOfDependents()).isZero();
    }
}
