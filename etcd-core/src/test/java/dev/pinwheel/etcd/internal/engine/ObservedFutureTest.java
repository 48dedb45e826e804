package dev.pinwheel.etcd.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.observe.ObservedCall;
import dev.pinwheel.etcd.internal.observe.Observers;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ObservedFutureTest {

    @Test
    void lateCancellation_findsTheResult() {
        CompletableFuture<Void> isInObserver = new CompletableFuture<>();
        CompletableFuture<Void> mayLeave = new CompletableFuture<>();
        Observers slow = new Observers(List.of(_ -> _ -> {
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

    @Test // O1.1
    void failureOfAbortedWork_leavesObserversToTheCancellingThread() {
        CompletableFuture<Thread> notifier = new CompletableFuture<>();
        Observers observers = new Observers(List.of(_ -> _ -> notifier.complete(Thread.currentThread())));
        CompletableFuture<Void> isAborted = new CompletableFuture<>();
        CompletableFuture<Boolean> hasFailed = new CompletableFuture<>();
        CallFuture<String> work = new CallFuture<>(() -> {
            isAborted.complete(null);
            hasFailed.join();
        });
        CompletableFuture<String> future = new ObservedFuture<>(work, new ObservedCall(observers, "KV/Range", "get"));
        Runnable failWhenAborted = () -> {
            isAborted.join();
            hasFailed.complete(work.fail(new IllegalStateException("aborted")));
        };
        new Thread(failWhenAborted).start();

        assertThat(future.cancel(true)).isTrue();

        assertThat(notifier).isCompletedWithValue(Thread.currentThread());
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void endedWork_isNotKeptByItsFuture(boolean isCancelled, boolean fails) {
        StringBuilder request = new StringBuilder();
        WeakReference<Object> kept = new WeakReference<>(request);
        Observers observers = new Observers(List.of(_ -> _ -> {}));
        CallFuture<String> work = new CallFuture<>(request::trimToSize, request::trimToSize);
        CompletableFuture<String> future = new ObservedFuture<>(work, new ObservedCall(observers, "KV/Put", request));
        request = null;

        if (isCancelled) {
            future.cancel(true);
        }
        work.finish("", fails ? new IllegalStateException() : null);
        System.gc();

        assertThat(kept.get()).isNull();
        assertThat(future).isDone();
    }
}
