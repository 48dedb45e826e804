package dev.pinwheel.etcd.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StepsTest {

    @SuppressWarnings("NullAway") // A null context is safe, because these steps never use it.
    private static <T> CompletableFuture<T> start(Steps<T> steps) {
        return steps.start(null);
    }

    private final Queue<CompletableFuture<Integer>> running = new ArrayDeque<>();
    private final Steps<Integer> step = _ -> {
        CompletableFuture<Integer> started = new CompletableFuture<>();
        running.add(started);
        return started;
    };

    private Steps<Integer> sum(int before, int left) {
        return left == 0 ? Steps.done(before) : step.then(value -> sum(before + value, left - 1));
    }

    @Test // Reading a large range page by page produces a long chain of steps like this one.
    void hundredThousandSteps_doNotOverflowTheStack() {
        CompletableFuture<Integer> result = start(sum(0, 100_000));
        while (!running.isEmpty()) {
            running.remove().complete(2);
        }

        assertThat(result).isCompletedWithValue(200_000);
    }

    @Test // TC6
    void cancellation_reachesTheCurrentStepOfNestedSteps() {
        CompletableFuture<Integer> result = start(sum(0, 3).map(total -> -total));
        running.remove().complete(1);

        result.thenApply(String::valueOf).cancel(true);

        assertThat(running).singleElement().matches(CompletableFuture::isCancelled);
    }
}
