package dev.pinwheel.etcd.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.provider.RecipeSupport;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The time between the interrupt of a shard's job and its end, and between its end and its next start. */
class EndingJobsTest extends WithCluster {

    /** A job that ends by itself waits for the same future once a second, for as long as it has its shard. */
    @Test
    void wait_whoseTimeIsOver_leavesNothingAtItsFuture() throws Exception {
        CompletableFuture<Void> stopping = new CompletableFuture<>();

        assertThat(RecipeSupport.of(etcd).await(stopping, 1)).isFalse();

        assertThat(stopping.getNumberOfDependents()).isZero();
    }
}
