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
 * The single request or backoff that a write is currently waiting on. After {@link #stop}, its result is ignored.
 * Confined to the write's mailbox.
 */
final class CurrentWork implements Interruptible {
    private final Executor mailbox;
    private @Nullable Object current;
    private Runnable cancel = () -> {};
    private @Nullable Consumer<String> interrupt; // Null unless the work is a WRITE request.
    private @Nullable CompletableFuture<Void> interruptedEnd;

    CurrentWork(Executor mailbox) {
        this.mailbox = mailbox;
    }

    /** Makes {@code work} the current work, and runs {@code whenEnded} in the mailbox when it completes. */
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
     * Cancels the current {@code WRITE} request, but still delivers its result, which says whether the request was
     * sent. Returns false if no such request is running.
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

    /** Runs an action now or, if a request was interrupted, after that request has ended. */
    void afterInterrupt(Runnable action) {
        if (interruptedEnd == null) {
            action.run();
        } else {
            Futures.onSuccess(interruptedEnd, _ -> mailbox.execute(action));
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
