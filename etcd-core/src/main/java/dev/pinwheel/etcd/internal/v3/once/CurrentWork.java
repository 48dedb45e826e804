package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Interruptible;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a write is doing: one thing at a time. Once it is stopped, its result is dropped. Only for the write's steps.
 */
final class CurrentWork implements Interruptible {
    private final Executor mailbox;
    private @Nullable Object current;
    private Runnable cancel = () -> {};
    private @Nullable Consumer<String> interrupt; // Null unless the work is a copy of the write.
    private @Nullable CompletableFuture<Void> interruptedEnd;

    CurrentWork(Executor mailbox) {
        this.mailbox = mailbox;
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
        mailbox.execute(() -> {
            if (work.equals(current)) {
                forget();
                then.run();
            }
        });
    }

    @Override
    public void execute(Runnable callback) {
        callback.run();
    }

    @Override
    public void onInterrupt(Consumer<String> end) {
        interrupt = end;
    }

    /**
     * Ends a copy of the write, but keeps its result, which says whether it was sent. Returns false if there is none.
     */
    boolean interrupt(String why) {
        if (interrupt == null) {
            return false;
        }
        if (interruptedEnd == null) {
            interruptedEnd = new CompletableFuture<>();
            interrupt.accept(why);
        }
        return true;
    }

    /** Runs an action now, or after the result of a copy that was interrupted. */
    void afterInterrupt(Runnable action) {
        if (interruptedEnd == null) {
            action.run();
        } else {
            Futures.onSuccess(interruptedEnd, ended -> mailbox.execute(action));
        }
    }

    private void forget() {
        current = null;
        interrupt = null;
        if (interruptedEnd != null) {
            interruptedEnd.complete(null);
            interruptedEnd = null;
        }
    }

    void stop() {
        forget();
        cancel.run();
    }
}
