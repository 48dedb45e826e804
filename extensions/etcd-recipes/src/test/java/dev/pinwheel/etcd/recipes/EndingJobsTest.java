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

/** Tests a shard whose job has been interrupted but is still running, or has returned and is waiting to restart. */
class EndingJobsTest extends WithCluster {

    @Test
    void job_ofAClosingWorker_learnsOfItsDeletedKey() throws Exception {
        CompletableFuture<Shard> started = new CompletableFuture<>();
        CompletableFuture<Void> saved = new CompletableFuture<>();
        CompletableFuture<Void> lost = new CompletableFuture<>();
        Worker worker = recipes.shards("a", 1, shard -> {
            shard.onLost(() -> lost.complete(null));
            started.complete(shard);
            saved.join(); // join() ignores interrupts.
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
    @Tag("slow")
    void actions_ofAJobThatReturnsAtTheLoss_stillRun() throws Exception {
        CompletableFuture<Shard> started = new CompletableFuture<>();
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        CompletableFuture<Void> early = new CompletableFuture<>();
        CompletableFuture<Void> late = new CompletableFuture<>();
        try (Worker _ = recipes.shards("a", 1, shard -> {
            shard.onLost(() -> early.complete(null));
            thread.complete(Thread.currentThread());
            started.complete(shard);
            new CountDownLatch(1).await();
        })) {
            Shard shard = started.get();

            other.kv().delete("a/owners/0");
            thread.get().join();
            shard.onLost(() -> late.complete(null)); // Register a second callback after the job's thread has exited.

            assertThat(CompletableFuture.allOf(early, late)).succeedsWithin(Duration.ofSeconds(10));
        }
    }

    /**
     * An onLost callback must stay registered after its job returns, because it may have to stop background work that
     * the job started.
     */
    @Test
    @Tag("slow") // Waits for the job to restart.
    void actionOfAnEarlierStart_stillRunsAtTheLoss() throws Exception {
        AtomicInteger starts = new AtomicInteger();
        CompletableFuture<Void> lost = new CompletableFuture<>();
        try (Worker _ = recipes.shards("a", 1, shard -> {
            if (starts.incrementAndGet() == 1) {
                shard.onLost(() -> lost.complete(null));
            } else {
                lost.completeOnTimeout(null, 20, TimeUnit.SECONDS).join(); // join() ignores interrupts.
            }
        })) {
            eventually(() -> starts.get() > 1);

            other.kv().delete("a/owners/0");

            assertThat(lost).succeedsWithin(Duration.ofSeconds(10));
        }
    }

    /**
     * Timed-out waits must not leak callbacks. If a job keeps returning, its worker waits on the same future once a
     * second for as long as it owns the shard.
     */
    @Test
    void timedOutWait_leavesNoCallbackOnTheFuture() throws Exception {
        CompletableFuture<Void> stopping = new CompletableFuture<>();

        assertThat(RecipeSupport.forClient(etcd).await(stopping, 1)).isFalse();

        assertThat(stopping.getNumberOfDependents()).isZero();
    }
}
