package dev.pinwheel.etcd.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.internal.runtime.SystemRuntime;
import dev.pinwheel.etcd.spi.VirtualThreadPolicy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HandoverTest {
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> closeWaits = new CompletableFuture<>();

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    void close_runsQueuedStepsFirst(boolean mayStarve, boolean isInterrupted) {
        Handover handover = handover(mayStarve);
        handover.execute(closeWaits::join);
        handover.execute(() -> events.add("first"));
        handover.execute(() -> events.add("second"));
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }

        handover.close(() -> events.add("closed"));

        assertThat(Thread.interrupted()).isEqualTo(isInterrupted);
        assertThat(events).containsExactly("first", "second", "closed");
    }

    @Test
    void close_insideAStep_runsQueuedStepsWithoutWaiting() throws InterruptedException {
        Handover handover = handover(false);

        Thread thread = CompletableFuture.supplyAsync(
                        () -> {
                            handover.execute(() -> events.add("queued"));
                            handover.close(() -> events.add("closed"));
                            return Thread.currentThread();
                        },
                        handover::execute)
                .join();
        thread.join();

        assertThat(events).containsExactly("queued", "closed");
        assertThat(closeWaits).isNotDone();
    }

    @Test
    void call_whenInterrupted_interruptsTheStandInAndThrowsItsException() {
        Handover handover = handover(true);
        Thread caller = Thread.currentThread();
        RuntimeException failure = new IllegalStateException("interrupted");

        assertThatThrownBy(() -> handover.call(() -> {
                    assertThat(Thread.currentThread()).isNotSameAs(caller);
                    caller.interrupt();
                    while (!Thread.interrupted()) {
                        LockSupport.park();
                    }
                    throw failure;
                }))
                .isSameAs(failure);

        assertThat(Thread.interrupted()).isTrue();
        handover.close(() -> {});
    }

    private Handover handover(boolean mayStarve) {
        SystemRuntime runtime = new SystemRuntime() {
            @Override
            public boolean await(CompletableFuture<?> future, long nanos) throws InterruptedException {
                closeWaits.complete(true);
                return super.await(future, nanos);
            }
        };
        return new Handover(VirtualThreadPolicy.HAND_OVER, runtime) {
            @Override
            boolean mayStarve() {
                return mayStarve;
            }
        };
    }
}
