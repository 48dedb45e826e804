package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.engine.Futures;
import dev.pinwheel.etcd.internal.engine.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What a write is doing: one thing at a time. Once it is stopped, its result is dropped. Only for the write's steps.
 */
final class CurrentWork {
    private final Executor steps;
    private @Nullable Object current;
    private Runnable cancel = () -> {};

    CurrentWork(Executor steps) {
        this.steps = steps;
    }

    boolean isRunning() {
        return current != null;
    }

    /** Passes on the end of the work, in a step of the write. */
    <T> void follow(CompletableFuture<T> work, Runnable cancelWork, BiConsumer<T, @Nullable Throwable> whenEnded) {
        begin(work, cancelWork);
        Futures.whenDone(work, (value, failure) -> end(work, () -> whenEnded.accept(value, failure)));
    }

    void pause(Timer timer, Duration time, Runnable then) {
        Object pause = new Object();
        begin(pause, timer.after(time, () -> end(pause, then))::cancel);
    }

    private void begin(Object work, Runnable cancelWork) {
        current = work;
        cancel = cancelWork;
    }

    private void end(Object work, Runnable then) {
        steps.execute(() -> {
            if (work.equals(current)) {
                current = null;
                then.run();
            }
        });
    }

    void stop() {
        current = null;
        cancel.run();
    }
}
