package dev.pinwheel.etcd.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.observe.ObservedCall;
import dev.pinwheel.etcd.internal.observe.Observers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ObservedFutureTest {

    @Test
    void lateCancellation_findsTheResult() {
        CompletableFuture<Void> isInObserver = new CompletableFuture<>();
        CompletableFuture<Void> mayLeave = new CompletableFuture<>();
        Observers slow = new Observers(List.of(call -> result -> {
            isInObserver.complete(null);
            mayLeave.join();
        }));
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> future =
                new ObservedFuture<>(work, new ObservedCall(slow, ObservedCall.ACQUIRE, "a"));
        new Thread(() -> work.complete("the lock")).start();
        isInObserver.join();

        try {
            assertThat(future.cancel(true)).isFalse();
            assertThat(future).isCompletedWithValue("the lock");
        } finally {
            mayLeave.complete(null);
        }
    }
}
