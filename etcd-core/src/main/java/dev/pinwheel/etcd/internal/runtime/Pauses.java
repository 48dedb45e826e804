package dev.pinwheel.etcd.internal.runtime;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Schedules delays, such as retry backoff. Unlike {@link Timer} tasks, they fire early when the client is closed, so
 * that no caller waits forever. Thread-safe.
 */
public final class Pauses {
    private final Timer timer;
    private final Set<Pause> open = new OrderedSet<>();
    private volatile boolean isClosed;

    public Pauses(Timer timer) {
        this.timer = timer;
    }

    /** A pending delay. Not a record, because it needs identity equality. */
    private final class Pause implements Timer.Task {
        private final Runnable next;
        private volatile Timer.Task timeout = Timer.Task.NEVER;

        Pause(Runnable next) {
            this.next = next;
        }

        void end() {
            if (open.remove(this)) {
                next.run();
            }
        }

        @Override
        public void cancel() {
            open.remove(this);
            timeout.cancel();
        }
    }

    /** Runs the next step after a pause, unless it is cancelled. */
    public Timer.Task after(Duration time, Runnable next) {
        Pause pause = new Pause(next);
        open.add(pause);
        pause.timeout = timer.after(time, pause::end);
        if (isClosed) {
            pause.end();
        }
        return pause;
    }

    /** Runs an action when the client is closed, unless it is cancelled. */
    public Timer.Task whenClosed(Runnable action) {
        Pause pause = new Pause(action);
        open.add(pause);
        if (isClosed) {
            pause.end();
        }
        return pause;
    }

    /** Completes {@code future} with {@code value} after a delay, unless it is already done. Returns {@code future}. */
    public <T> CompletableFuture<T> completeAfter(Duration time, CompletableFuture<T> future, T value) {
        if (!future.isDone()) {
            after(time, () -> future.complete(value)).cancelWhenDone(future);
        }
        return future;
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Ends all pauses. */
    public void close() {
        isClosed = true;
        open.forEach(pause -> Futures.guard(pause::end, Futures::log));
    }
}
